// The second half of check 5: all replicas of a site give the same answers.

import type { Finding } from '../history.ts';
import { commonService } from '../model/model.ts';
import { findingAt, type View } from './view.ts';

const wholeMatrix = { offset: 0, limit: 100, text: '', app: '', site: '', view: '', id: '' };

/** Each leaves out times and other figures that a replica measures for itself. */
const questions: Readonly<Record<string, (view: View) => unknown>> = {
  async status({ syncer }) {
    // Otherwise, each replica has only its own warnings.
    const state = await syncer.read('getState', { strict: true });
    return [
      state?.summary?.overall === 'starting',
      state?.summary?.conditions.every(({ severity }) => severity === 'info'),
      state?.peers?.peers
        .filter(({ link }) => link === 'connected')
        .map(({ cluster, copies, held, paused }) => `${cluster} ${copies} ${held} ${paused}`)
        .sort(),
    ];
  },
  diff: async ({ syncer }) => (await syncer.ask('diff')).code,
  why: async ({ syncer }) => (await syncer.ask(`why ${commonService}`)).json?.code,
  async matrix({ syncer }) {
    const { rows = [], sites = [] } = (await syncer.read('getServiceMatrix', wholeMatrix)) ?? {};
    return rows.map(
      ({ name, cells }) =>
        `${name}: ${sites.map((site) => cells[site]?.kind ?? 'unknown').join(' ')}`,
    );
  },
};

export async function disagreements(replicas: readonly View[]): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const [topic, ask] of Object.entries(questions)) {
    const answers = await Promise.all(
      replicas.map(async (view) => JSON.stringify(await ask(view))),
    );
    const odd = answers.findIndex((answer) => answer !== answers[0]);
    if (odd < 0) continue;
    const detail = `${topic} is ${answers[0]}, but at ${replicas[odd]!.syncer.name} ${answers[odd]}`;
    findings.push(findingAt(replicas[0]!, `replicas-differ:${topic}`, detail));
  }
  return findings;
}
