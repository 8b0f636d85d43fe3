// In an open pool, replicas of the last release keep the etcd in plain text, until they are upgraded one at a time.
// @module-tag etcd

import { expect, it, onTestFinished, type TestContext } from 'vitest';
import { memberAccess } from '../../../daemon/ha/etcd-member/member.ts';
import { createEtcdClient, type EtcdClient } from '../../../daemon/support/etcd/client.ts';
import { goesOn, nothingHappened } from '../../support/cluster-checks.ts';
import { dataDirOf, settled, statusSays, waysIn } from '../../support/encrypted-site.ts';
import { poll } from '../../support/poll.ts';
import { releasedMissing, releasedProgram } from '../../support/released-program.ts';
import { prepareSites, type ReplicaSite } from '../../support/replica-sites.ts';

const [one, two, three] = ['syncer011', 'syncer012', 'syncer013'];

async function atEtcd<Result>(site: ReplicaSite, use: (etcd: EtcdClient) => Promise<Result>) {
  const etcd = createEtcdClient(memberAccess(`${dataDirOf(site, two)}/etcd`));
  try {
    return await poll(() => use(etcd), 60_000);
  } finally {
    etcd.close();
  }
}

/** Starts a site at which these replicas run the last release. The others join the first one. */
async function setUp(context: TestContext, old: readonly string[], sites: readonly string[]) {
  const missing = releasedMissing();
  if (missing !== undefined) context.skip(missing);
  const released = { program: releasedProgram() };
  const guide = await prepareSites(sites, 'lab');
  onTestFinished(() => guide.stop(), 120_000);
  const [site, ...others] = guide.sites as [ReplicaSite, ...ReplicaSite[]];
  const restart = async (node: string, options = {}, signal?: NodeJS.Signals): Promise<void> => {
    await site.replicas.get(node)?.stop(signal);
    await guide.startReplica(site, node, options);
  };
  await Promise.all([
    ...others.map((other) =>
      guide.startReplica(other, 'syncer021', { flags: ['--mode', 'single'] }),
    ),
    ...[one, two, three].map((node) => restart(node, old.includes(node) ? released : {})),
  ]);
  await settled(site, false);
  return { guide, site, released, restart };
}

it('lets the last release take over again before the last upgrade', async (context) => {
  const { site, released, restart } = await setUp(context, [one, two, three], ['beijing']);
  await restart(one);
  await settled(site, false);
  await statusSays(site, one, `waits for ${two}, ${three}: the version there is too old`);
  await restart(one, released);
  await settled(site, false);
}, 900_000);

it('changes to TLS after the last upgrade, also through a crash, and loses nothing', async (context) => {
  const { guide, site, restart } = await setUp(context, [one], ['beijing', 'shanghai']);
  await guide.inSync(120_000);
  const proof = await guide.watchNothingGoes();
  await atEtcd(site, (etcd) => etcd.commit([], [{ type: 'put', key: '/probe', value: 'kept' }]));
  expect(await waysIn(site, two, {})).toEqual(['peer http']);

  await restart(one);
  const hasChanged = ([, { log }]: [string, { log: readonly { msg: string }[] }]): boolean =>
    log.some(({ msg }) => msg === 'etcd restarts with TLS');
  const [first] = await poll(() => [...site.replicas].find(hasChanged), 180_000, 10);
  await restart(first, {}, 'SIGKILL');
  await settled(site, true);
  for (const node of [one, two, three]) expect(await waysIn(site, node, {})).toEqual([]);
  const { entry } = await atEtcd(site, (etcd) => etcd.get('/probe'));
  expect(Buffer.from(entry?.value ?? []).toString()).toBe('kept');
  await goesOn(guide, 'encrypted');
  await nothingHappened(guide, site, proof);
}, 900_000);
