// The figures that `syncer status` and the page show, against an outside observer who reads both registries.
// `npm run bench -- accuracy` compares the times.

import { afterAll, beforeAll, expect, it } from 'vitest';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { nativesOf } from '../support/checker/compare.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { copiesIn } from '../support/copies-in.ts';
import { poll } from '../support/poll.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { startSites, type Site, type Sites } from './sites.ts';
import { importSlowly } from './slow-import.ts';

let sites: Sites;
beforeAll(async () => {
  sites = await startSites('lab', 2, () => ({ env: { SYNCER_RULES_ABSENCE: 'grace 8s' } }), 'fast');
}, 180_000);
afterAll(() => sites.close());

async function shown({ dataDir }: Site): Promise<State> {
  const { out } = await askSyncer(dataDir, ['status', '--json']);
  return JSON.parse(out) as State;
}

it('have a sample of the delay for every change', async () => {
  const [beijing, shanghai] = sites.all as [Site, Site];
  const changes = 8;
  const service = await beijing.applications.service({ serviceName: 'orders' });
  // The first instance may come with the first snapshot, which is no sample.
  for (let count = 0; count <= changes; count += 1) {
    await beijing.applications.instance(service);
    await sites.inSync();
  }
  await expect
    .poll(async () => (await shown(shanghai)).peers?.peers[0]?.lag?.samples, { timeout: 60_000 })
    .toBeGreaterThanOrEqual(changes);
});

/** What an observer counts in the two registries, in the words of `syncer status` at `here`. */
async function counted(here: Site, there: Site): Promise<object> {
  const [own, other] = await Promise.all(
    [here, there].map(({ registry }) => readRegistry(registry.url)),
  );
  if (own === undefined || other === undefined) throw new Error('two registries were read');
  const natives = nativesOf(own).length;
  const copies = own.instances.length - natives;
  const offered = nativesOf(other);
  const found = new Set(
    own.instances.map(({ properties }) => properties['syncer-origin-instance']),
  );
  const nobodys = offered.filter(({ endpoints }) =>
    endpoints.every((endpoint) => endpoint.includes('127.0.0.1')),
  );
  return {
    figures: {
      nativeInstances: natives,
      exportedInstances: natives,
      foreignInstances: copies,
      leasesKept: copies,
      held: 0,
    },
    peer: {
      instances: offered.length,
      copies,
      differences: offered.filter(({ instanceId }) => !found.has(instanceId)).length,
      unreachable: nobodys.filter(({ instanceId }) => found.has(instanceId)).length,
    },
  };
}

it('are what the registries hold, also while a link is paused, and “equal” is not said then', async () => {
  const [beijing, shanghai] = sites.all;
  if (beijing === undefined || shanghai === undefined) throw new Error('two sites were started');
  const stock = await shanghai.applications.service({ serviceName: 'stock' });
  for (let count = 0; count < 3; count += 1) await shanghai.applications.instance(stock);
  await sites.inSync(60_000);
  const agree = async (): Promise<State> =>
    poll(
      async () => {
        for (const [here, there] of [
          [shanghai, beijing],
          [beijing, shanghai],
        ] as const) {
          const { figures, peers } = await shown(here);
          expect({ figures, peer: peers?.peers[0] }).toMatchObject(await counted(here, there));
        }
        return shown(shanghai);
      },
      60_000,
      250,
    );
  await expect
    .poll(async () => (await agree()).peers?.peers[0]?.provenEqualMs, { timeout: 90_000 })
    .toBeDefined();

  const nowhere = await beijing.applications.service({ serviceName: 'nowhere' });
  await beijing.applications.instance(nowhere, { endpoints: ['rest://127.0.0.1:9'] });
  await sites.inSync(60_000);
  await agree();
  await askSyncer(shanghai.dataDir, ['pause', 'beijing']);
  await beijing.applications.instance(nowhere, { endpoints: ['rest://10.9.1.1:80'] });
  await beijing.applications.instance(nowhere, { endpoints: ['rest://10.9.1.2:80'] });
  await poll(
    async () => {
      const [peer] = (await shown(shanghai)).peers?.peers ?? [];
      return peer?.differences === 2 || undefined;
    },
    60_000,
    250,
  );
  await agree();
  const { out } = await askSyncer(shanghai.dataDir, ['diff', '--json']);
  const { sites: compared } = JSON.parse(out) as { sites: readonly object[] };
  // Two that the pause holds back, and one that nobody can reach.
  expect(compared).toMatchObject([{ cluster: 'beijing', state: 'different', differences: 3 }]);
  expect(compared[0]).not.toHaveProperty('provenEqualMs');
  expect((await askSyncer(shanghai.dataDir, ['diff'])).out).toContain('10.9.1.2');
}, 240_000);

it('never count fewer missing copies than there are', async () => {
  const [beijing, shanghai] = sites.all as [Site, Site];
  await askSyncer(shanghai.dataDir, ['resume', 'beijing']);
  await sites.inSync();
  const { states, arrivedMs } = await importSlowly(beijing, shanghai, 100);
  for (const { nowMs, peers } of states) {
    const missing = arrivedMs.filter((atMs) => atMs > nowMs).length;
    expect(peers?.peers[0]?.pending).toBeGreaterThanOrEqual(missing);
  }
});

it(
  'announce that the copies of a silent site will go, and they do',
  { tags: 'posix' },
  async () => {
    const [beijing, shanghai] = sites.all as [Site, Site];
    beijing.daemon.signal('SIGSTOP');
    const announced = poll(
      async () => (await shown(shanghai)).peers?.peers[0]?.expiresAtMs,
      60_000,
    );
    await sites.clock.fastForward(announced, 30_000);
    const gone = poll(
      async () => (await copiesIn(shanghai.registry.url)) === 0 || undefined,
      90_000,
      250,
    );
    await sites.clock.fastForward(gone, 30_000);
  },
);
