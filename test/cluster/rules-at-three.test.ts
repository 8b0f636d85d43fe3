// A rule that is set at one of three replicas holds under every leader. Real daemons, real etcd, lab registries.
// @module-tag etcd

import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readRegistry } from '../support/checker/read-registry.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { poll } from '../support/poll.ts';
import {
  hasLeader,
  isWhole,
  prepareSites,
  type ReplicaSite,
  type ReplicaSites,
} from '../support/replica-sites.ts';
import { askSyncer, type SyncerRun } from '../support/run-syncer.ts';

let sites: ReplicaSites;
let site: ReplicaSite;
let farSite: ReplicaSite;
let far: TestDaemon;

const fileOf = (node: string): string => `${site.machines.get(node)!.dataDir}.yaml`;
const ask = (node: string, ...words: string[]): Promise<SyncerRun> =>
  askSyncer(site.machines.get(node)!.dataDir, words);

/** Waits until the other site has this many copies. */
async function copiesAre(count: number): Promise<void> {
  await poll(
    async () => {
      const { instances } = await readRegistry(farSite.registry.url);
      const copies = instances.filter(({ properties }) => properties['syncer-epoch'] !== undefined);
      return copies.length === count ? true : undefined;
    },
    90_000,
    250,
  );
}

beforeAll(async () => {
  sites = await prepareSites(['beijing', 'shanghai']);
  [site, farSite] = sites.sites as [ReplicaSite, ReplicaSite];
  const flags = ['--profile', 'local'];
  far = await startDaemon({ cluster: 'shanghai', registries: [farSite.registry.url], flags });
  await Promise.all(
    [...site.machines.keys()].map((node) => {
      writeFileSync(fileOf(node), 'canary: { everySeconds: 0 }\n');
      return sites.startReplica(site, node, {
        join: [far.gossip],
        flags: ['--config', fileOf(node)],
      });
    }),
  );
  await isWhole(site);
  await copiesAre(5);
}, 240_000);
afterAll(async () => {
  await far.stop();
  await sites.stop();
}, 120_000);

it('a service that is excluded at one replica stays at home when that replica is gone', async () => {
  const payments = await site.applications.service({ serviceName: 'payments' });
  await site.applications.instance(payments);
  await copiesAre(6);
  const first = await hasLeader(site);
  const rule = JSON.stringify([
    { name: 'no payments', match: { service: 'payments' }, action: 'exclude' },
  ]);
  expect(await ask(first, 'config', 'set', `rules.export=${rule}`, '--yes')).toMatchObject({
    code: 0,
  });
  await copiesAre(5);

  await site.replicas.get(first)!.stop();
  site.replicas.delete(first);
  const next = await hasLeader(site);
  // Registered after all that the new leader could export by mistake.
  const later = await site.applications.service({ serviceName: 'later' });
  await site.applications.instance(later);
  await poll(
    async () => ((await askSyncer(far.dataDir, ['why', 'later'])).code === 0 ? true : undefined),
    90_000,
    250,
  );
  expect((await askSyncer(far.dataDir, ['why', 'payments'])).out).toContain('export rule');
  await copiesAre(6);

  expect((await ask(next, 'why', 'payments')).out).toContain('no payments');
  expect((await ask(next, 'status')).out.replaceAll(/\s+/g, ' ')).toContain(
    `last changed at ${first}`,
  );
  const { entries } = JSON.parse((await ask(next, 'config', 'show', '--json')).out) as {
    entries: object[];
  };
  expect(entries).toContainEqual(
    expect.objectContaining({
      key: 'rules.export',
      value: JSON.parse(rule) as unknown,
      from: 'site',
    }),
  );
}, 300_000);
