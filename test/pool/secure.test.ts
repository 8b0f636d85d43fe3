// A pool that runs open is closed, site by site, and one of its sites is expelled; the registries say who misses what.

import { afterAll, beforeAll, expect, it } from 'vitest';
import type { SecureResponse, State } from '../../proto/gen/syncer/control/v1/control.ts';
import { countCopies, startSites, type Site, type Sites } from '../e2e/sites.ts';
import { freePort } from '../support/free-port.ts';
import { poll } from '../support/poll.ts';
import { askSyncer } from '../support/run-syncer.ts';

const limitMs = 60_000;
/** After an expulsion, nobody talks to the site any more. */
const expelledWithinMs = 10_000;
let sites: Sites;
beforeAll(async () => {
  // A daemon that restarts by itself has to be found where it was.
  const ports = await Promise.all([freePort(), freePort(), freePort(), freePort()]);
  sites = await startSites(
    'lab',
    2,
    (at) => ({
      gossipPort: ports[2 * at] ?? 0,
      rpcPort: ports[2 * at + 1] ?? 0,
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

it('closes while everything stays in sync, and an expelled site hears nothing within ten seconds', async () => {
  const [beijing, shanghai] = sites.all;
  if (beijing === undefined || shanghai === undefined) throw new Error('two sites were started');
  for (const site of sites.all) await register(site, `before-${site.cluster}`);
  await sites.inSync(limitMs);
  expect((await json<State>(beijing, 'status')).pool?.standing).toBe('open');

  const watched = await sites.watchNothingGoes();
  const { invitations } = await json<SecureResponse>(beijing, 'secure');
  expect(invitations.map(({ site }) => site)).toEqual(['shanghai']);
  await poll(
    async () => {
      const state = await json<State>(beijing, 'status');
      return state.pool?.standing === 'closing' || undefined;
    },
    limitMs,
    250,
  );
  // Whoever has no certificate yet is still served.
  await register(beijing, 'while-it-closes');
  await sites.inSync(limitMs);
  await json(shanghai, 'join', invitations[0]?.code ?? '');
  await poll(
    async () => {
      const states = await Promise.all(sites.all.map((site) => json<State>(site, 'status')));
      return states.every(({ pool }) => pool?.standing === 'closed') || undefined;
    },
    limitMs,
    250,
  );
  for (const site of sites.all) await register(site, `after-${site.cluster}`);
  await sites.inSync(limitMs);
  await watched.end();

  await json(beijing, 'expel', 'shanghai', '--yes');
  const expelledMs = sites.clock.monotonicMs();
  await poll(async () => (await countCopies([beijing]))[0] === 0 || undefined, limitMs, 250);
  await sites.clock.pass(Math.max(0, expelledWithinMs - (sites.clock.monotonicMs() - expelledMs)));
  const [before] = await countCopies([shanghai]);
  await register(beijing, 'after-the-expulsion');
  await sites.clock.pass(5_000);
  expect(await countCopies([shanghai])).toEqual([before]);
}, 300_000);
