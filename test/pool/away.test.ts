// A member that is away while another one is expelled learns it when it comes back, also where the expelled one is the
// first that it meets.

import { afterAll, beforeAll, expect, it } from 'vitest';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { startSites, type Site, type Sites } from '../e2e/sites.ts';
import { freePort } from '../support/free-port.ts';
import { poll } from '../support/poll.ts';
import { askSyncer } from '../support/run-syncer.ts';

const limitMs = 60_000;
/** By then the members that are there have learned of an expulsion, and the gossip key has changed, too. */
const learnedWithinMs = 10_000;
let sites: Sites;
beforeAll(async () => {
  // Daemons that restart by themselves have to be found where they were.
  const ports = await Promise.all(Array.from({ length: 6 }, freePort));
  sites = await startSites(
    'lab',
    3,
    (at) => ({
      gossipPort: ports[2 * at] ?? 0,
      rpcPort: ports[2 * at + 1] ?? 0,
      join: [],
      flags: ['--profile', 'local'],
    }),
    'fast',
  );
}, 180_000);
afterAll(() => sites.close(), 60_000);

async function json<Answer>({ dataDir }: Site, ...words: string[]): Promise<Answer> {
  const { out, error } = await askSyncer(dataDir, [...words, '--json']);
  return JSON.parse(out === '' ? error : out) as Answer;
}
async function register({ applications }: Site, name: string): Promise<void> {
  await applications.instance(await applications.service({ serviceName: name }));
}
async function holds({ registry }: Site, name: string): Promise<boolean> {
  const { services } = await readRegistry(registry.url);
  return [...services.values()].some(({ key }) => key.includes(`|${name}|`));
}

it('a site that was away during an expulsion takes nothing from the expelled one, and is in sync with the others', async () => {
  const [beijing, expelled, away] = sites.all;
  if (beijing === undefined || expelled === undefined || away === undefined)
    throw new Error('three sites were started');
  for (const site of [expelled, away]) {
    const { code } = await json<{ code: string }>(beijing, 'invite');
    await json(site, 'join', code);
  }
  for (const site of sites.all) await register(site, `before-${site.cluster}`);
  await sites.inSync(limitMs);

  await away.daemon.stop('SIGKILL');
  await json(beijing, 'expel', expelled.cluster, '--yes');
  await sites.clock.pass(learnedWithinMs);
  await away.startAgain();
  await poll(
    async () => {
      const { pool } = await json<State>(away, 'status');
      return pool?.expelled.includes(expelled.cluster) ? true : undefined;
    },
    limitMs,
    250,
  );
  await register(beijing, 'after-beijing');
  await register(expelled, 'after-expelled');
  await poll(async () => ((await holds(away, 'after-beijing')) ? true : undefined), limitMs, 250);
  await sites.clock.pass(5_000);
  expect(await holds(away, 'after-expelled')).toBe(false);
}, 300_000);
