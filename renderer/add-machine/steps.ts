// How far a new machine has come. A step is only ticked off by what the pool, or the machine itself, reports now.

import type {
  Condition,
  ManagedSite,
  SiteReport,
  State,
} from '../../proto/gen/syncer/control/v1/control.ts';
import type { InstallerDownload } from '../../proto/gen/syncer/control/v1/upgrade.ts';
import { having } from '../../proto/status/conditions.ts';
import { presentReport } from '../../proto/status/fleet.ts';
import { renderText } from '../../proto/status/health.ts';
import { isLimited } from '../../proto/status/limited.ts';
import { siteStates } from '../../proto/status/site-state.ts';
import { isWorkstation } from '../../proto/status/workstation.ts';
import type { Translate } from '../../proto/text/translate.ts';
import type { Tone } from '../components/tone.ts';

interface Finding {
  readonly tone: Tone;
  readonly text: string;
  readonly remedy?: string;
}

export interface Step extends Finding {
  readonly id: 'download' | 'pool' | 'manager' | 'registry' | 'sync' | 'boot';
}

export interface ArrivalFacts {
  readonly name: string;
  /** Empty if it grants nothing, and so sends no report. */
  readonly manager: string;
  readonly state: State;
  readonly isOutdated: boolean;
  readonly managed: ManagedSite | undefined;
  /** Set if the line installs the program. */
  readonly download?: InstallerDownload | undefined;
}

export function arrivalSteps(facts: ArrivalFacts, t: Translate): readonly Step[] {
  const { name, manager, state, isOutdated } = facts;
  const report = presentReport(facts.managed);
  const findings: [Step['id'], Finding | undefined][] = [['pool', membership(facts, t)]];
  const download = downloadOf(facts, t);
  if (download !== undefined) findings.unshift(['download', download]);
  if (manager !== '') {
    const text = t('ui.add.tick.manager', { manager, reports: report !== undefined });
    findings.push(
      ['manager', { tone: report ? 'good' : 'busy', text }],
      ['registry', report && registry(report, state.nowMs, t)],
      ['sync', report && synchronisation(report, state, t)],
    );
  } else if (!isWorkstation(state)) {
    const site = siteStates(state).find((one) => one.name === name);
    findings.push([
      'sync',
      site && { tone: site.tone, text: renderText(site.text, t, state.nowMs) },
    ]);
  }
  const unknown: Finding = {
    tone: 'unknown',
    text: t(isOutdated ? 'ui.state.unknown' : 'ui.wizard.tick.later'),
  };
  const steps = findings.map(([id, finding = unknown], at): Step => {
    const isDue = findings.slice(0, at).every(([, before]) => before?.tone === 'good');
    return { id, ...(isDue && !isOutdated ? finding : unknown) };
  });
  if (report?.startsAtBoot !== false) return steps;
  const [text, remedy] = [t('ui.add.tick.no-boot'), t('ui.add.tick.no-boot-remedy')];
  return [...steps, { id: 'boot', tone: 'warn', text, remedy }];
}

/** A machine that joins without the whole file has got the program in another way. */
function downloadOf({ name, state, download }: ArrivalFacts, t: Translate): Finding | undefined {
  if (download === undefined) return undefined;
  const percent = Math.floor((100 * download.sentBytes) / download.size);
  if (percent < 100 && state.pool?.sites.includes(name) === true) return undefined;
  return { tone: percent < 100 ? 'busy' : 'good', text: t('ui.add.tick.download', { percent }) };
}

function membership({ name, state }: ArrivalFacts, t: Translate): Finding {
  if (state.pool?.sites.includes(name) !== true)
    return { tone: 'busy', text: t('ui.add.tick.waiting') };
  const isConnected = state.members?.members.some(
    ({ cluster, status }) => cluster === name && status === 'alive',
  );
  return isConnected === true
    ? { tone: 'good', text: t('ui.add.tick.joined', { limited: isLimited(state, name) }) }
    : { tone: 'busy', text: t('ui.add.tick.connecting') };
}

function registry(report: SiteReport, nowMs: number, t: Translate): Finding {
  const answers = report.registryState === 'answering';
  const cause = report.conditions
    .filter(having('step', 'registry'))
    .find(({ severity }) => !answers || severity === 'error');
  if (cause !== undefined) return explained(cause, nowMs, t);
  return answers
    ? { tone: 'good', text: t('ui.add.tick.answers', { address: report.registryAddress }) }
    : { tone: 'busy', text: t('ui.wizard.tick.reading') };
}

/** A warning about a third site does not take the tick away. */
function synchronisation(
  { peers, conditions }: SiteReport,
  { pool, nowMs }: State,
  t: Translate,
): Finding {
  const count = peers.filter(({ state }) => state === 'in-sync').length;
  const cause = conditions.find(({ severity }) => count === 0 || severity === 'error');
  if (cause !== undefined) return explained(cause, nowMs, t);
  if (count > 0)
    return { tone: 'good', text: t('ui.add.tick.in-sync', { count, total: peers.length }) };
  return pool?.sites.length === 1
    ? { tone: 'off', text: t('ui.add.tick.alone') }
    : { tone: 'busy', text: t('ui.wizard.tick.copying') };
}

function explained({ severity, text, remedy }: Condition, nowMs: number, t: Translate): Finding {
  const [said = '', advice = ''] = [text, remedy].map((one) => one && renderText(one, t, nowMs));
  return { tone: severity === 'error' ? 'bad' : 'warn', text: said, remedy: advice };
}
