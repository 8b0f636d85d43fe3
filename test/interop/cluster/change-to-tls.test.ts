// Three replicas of the last release, in an open pool and so with an etcd in plain text, are upgraded one at a time.
// @module-tag etcd

import { expect, it, onTestFinished } from 'vitest';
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

it('changes to TLS after the last upgrade, also through a crash, and loses nothing', async (context) => {
  const missing = releasedMissing();
  if (missing !== undefined) context.skip(missing);
  const released = { program: releasedProgram() };
  const guide = await prepareSites(['beijing', 'shanghai'], 'lab');
  onTestFinished(() => guide.stop(), 120_000);
  const [site, other] = guide.sites as [ReplicaSite, ReplicaSite];
  const restart = async (node: string, options = {}, signal?: NodeJS.Signals): Promise<void> => {
    await site.replicas.get(node)?.stop(signal);
    await guide.startReplica(site, node, options);
  };
  await guide.startReplica(other, 'syncer021', { flags: ['--mode', 'single'] });
  await Promise.all([one, two, three].map((node) => restart(node, released)));
  await settled(site, false);
  await guide.inSync(120_000);
  const proof = await guide.watchNothingGoes();
  await atEtcd(site, (etcd) => etcd.commit([], [{ type: 'put', key: '/probe', value: 'kept' }]));

  // Until the last upgrade, the release can take over again.
  for (const [node, options] of [[one], [one, released], [one], [two]] as const) {
    await restart(node, options);
    await settled(site, false);
  }
  await statusSays(site, one, `waits for ${three}: the version there is too old`);
  expect(await waysIn(site, one, {})).toEqual(['peer http']);

  await restart(three);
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
