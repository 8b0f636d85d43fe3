// The etcd of three replicas in an open pool, in order: the classic start, a fourth replica, a machine with a new key, and the change to the
// keys of a closed pool. Real daemons, real etcd. Upgrades and crashes are in test/interop/cluster/change-to-tls.test.ts.
// @module-tag etcd

import { rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { makeSiteKey } from '../../daemon/mesh/trust/site-key.ts';
import { startDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { mappingsAgree } from '../support/mapping-check.ts';
import {
  ask,
  certificateOf,
  dataDirOf,
  secure,
  settled,
  statusSays,
  waysIn,
} from '../support/encrypted-site.ts';
import { poll } from '../support/poll.ts';
import { prepareSites, type ReplicaSite, type ReplicaSites } from '../support/replica-sites.ts';

const [one, two, three] = ['syncer011', 'syncer012', 'syncer013'];
const limitMs = 300_000;
let guide: ReplicaSites;
let site: ReplicaSite;

beforeAll(async () => {
  guide = await prepareSites(['beijing'], 'lab');
  site = guide.sites[0]!;
});
afterAll(() => guide.stop(), 120_000);

const ways = (own: object, expected: readonly string[]) =>
  poll(async () => {
    expect(await waysIn(site, one, own)).toEqual(expected);
    return true;
  }, 60_000);

it('admits only the replicas, also a third that comes later', { timeout: limitMs }, async () => {
  await Promise.all([one, two].map((node) => guide.startReplica(site, node)));
  await statusSays(site, two, 'etcd is encrypted: only the replicas of this site can connect.');
  await guide.startReplica(site, three);
  await settled(site, true);
  await ways(certificateOf(site, one), ['peer https', 'client https']);
  await ways(certificateOf(site, three), ['peer https']);
  const { chain, key } = makeSiteKey().issue(Date.now(), ['127.0.0.1']);
  expect(await waysIn(site, one, { cert: chain, key })).toEqual([]);
  expect(await waysIn(site, one, {})).toEqual([]);
});

it('ends a fourth replica, and says why', { timeout: limitMs }, async () => {
  const fourth = await startDaemon({
    cluster: site.cluster,
    node: 'syncer014',
    registries: [site.registry.url],
    join: [site.replicas.get(one)!.gossip],
    flags: ['--mode', 'cluster', '--cluster-port', String(await freePort()), '--profile', 'local'],
  });
  onTestFinished(async () => {
    await fourth.stop();
  });
  await fourth.exited;
  expect(fourth.log.map(({ msg }) => msg).join()).toContain('would be the fourth replica');
});

it('admits a new key only after `replicas forget`', { timeout: limitMs }, async () => {
  const former = certificateOf(site, three);
  await site.replicas.get(three)?.stop('SIGKILL');
  rmSync(dataDirOf(site, three), { recursive: true });
  await guide.startReplica(site, three);
  await statusSays(site, one, `cannot admit ${three}: the key there is not one of the pinned keys`);
  await statusSays(site, three, `run “syncer replicas forget ${three}” at one of them`);

  await ask(dataDirOf(site, two), 'replicas', 'forget', three);
  await settled(site, true);
  await ways(certificateOf(site, three), ['peer https']);
  expect(await waysIn(site, one, former)).toEqual([]);
});

it('changes to the keys of the pool once every replica has one', { timeout: limitMs }, async () => {
  const pinned = certificateOf(site, two);
  const join = await secure(site, one);
  await join(two);
  await settled(site, true);
  await join(three);
  await ways(pinned, []);
  await settled(site, true);
  await ways(certificateOf(site, two), ['peer https']);
  expect(await waysIn(site, one, pinned)).toEqual([]);
  await mappingsAgree(site);
});
