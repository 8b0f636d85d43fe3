// A single syncer becomes a cluster of three replicas and a single syncer again, while the site runs. No copy is
// registered twice, expires or is removed, and the other site notices nothing.

import { execFile } from 'node:child_process';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { EtcdMember } from '../../../daemon/ha/etcd-member/member.ts';
import { goesOn, wasUnnoticed } from '../../support/cluster-checks.ts';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { startLoneEtcd } from '../../support/lone-etcd.ts';
import { mappingsAgree } from '../../support/mapping-check.ts';
import { poll } from '../../support/poll.ts';
import {
  hasLeader,
  leaderOf,
  prepareSites,
  type ReplicaSite,
  type ReplicaSites,
} from '../../support/replica-sites.ts';
import { syncerProgram } from '../../support/syncer-program.ts';

const copies = 40;

let guide: ReplicaSites;
let site: ReplicaSite;
let far: TestDaemon;
let farSite: ReplicaSite;
let etcd: EtcdMember;
let alone: TestDaemon;

async function startAlone(): Promise<TestDaemon> {
  const machine = site.machines.get('syncer011')!;
  return startDaemon({
    cluster: site.cluster,
    node: 'syncer011',
    registries: [site.registry.url],
    dataDir: machine.dataDir,
    gossipPort: machine.gossip,
    rpcPort: machine.rpc,
    join: [far.gossip],
    flags: ['--profile', 'local'],
  });
}

/** Runs a command against the replica syncer012. */
async function ask(...words: readonly string[]): Promise<string> {
  const { dataDir } = site.machines.get('syncer012')!;
  const argv = [syncerProgram, ...words, '--json', '--lang', 'en', '--data-dir', dataDir];
  // `replicas status` ends with 1 while nobody leads, but prints the same.
  return promisify(execFile)(process.execPath, argv).then(
    ({ stdout }) => stdout,
    (thrown: unknown) => (thrown as { stdout: string }).stdout,
  );
}

/**
 * Pauses the single syncer until the pool considers it failed. The replicas must not elect a leader then, because a
 * syncer that is only cut off would still write.
 */
async function isNotSucceeded(): Promise<void> {
  alone.signal('SIGSTOP');
  try {
    await poll(async () => {
      const { members } = JSON.parse(await ask('members')) as {
        members: readonly { name: string; status: string }[];
      };
      const at = members.find(({ name }) => name === 'syncer011');
      return at?.status === 'failed' ? true : undefined;
    }, 60_000);
    // Longer than an election and the lease of the leader's key.
    await wait(8_000);
    expect(leaderOf(site)).toBeUndefined();
    const { trouble } = JSON.parse(await ask('replicas', 'status')) as { trouble: string };
    expect(trouble).toMatch(/^syncer011 of this site runs as a single syncer/);
  } finally {
    alone.signal('SIGCONT');
  }
  await goesOn(guide, 'after-it-was-not-heard');
}

/** Runs `syncer replicas migrate` for the data directory of the single syncer. */
async function migrate(target: 'etcd' | 'sqlite'): Promise<Record<string, unknown>> {
  const { dataDir } = site.machines.get('syncer011')!;
  const { stdout } = await promisify(execFile)(process.execPath, [
    ...[syncerProgram, 'replicas', 'migrate', target, '--json', '--data-dir', dataDir],
    ...['--cluster-name', site.cluster, '--etcd-addr', etcd.clientUrl],
  ]);
  return JSON.parse(stdout) as Record<string, unknown>;
}

describe('a site on the way to a cluster and back', () => {
  beforeAll(async () => {
    guide = await prepareSites(['beijing', 'shanghai']);
    [site, farSite] = guide.sites as [ReplicaSite, ReplicaSite];
    etcd = await startLoneEtcd(`${site.machines.get('syncer011')!.dataDir}-etcd`);
    far = await startDaemon({
      cluster: farSite.cluster,
      registries: [farSite.registry.url],
      flags: ['--profile', 'local'],
    });
    const service = await farSite.applications.service({ serviceName: 'many' });
    for (let count = 0; count < copies; count += 1) await farSite.applications.instance(service);
    alone = await startAlone();
    await guide.inSync(120_000);
  }, 300_000);
  afterAll(async () => {
    await alone.stop();
    await far.stop();
    await guide.stop();
    await etcd.stop();
  }, 120_000);

  it('becomes a cluster of three with each copy registered once', async () => {
    const proof = await guide.watchNothingGoes();
    expect(await migrate('etcd')).toMatchObject({ total: copies + 5, differing: 0 });
    const flags = ['--etcd-addr', etcd.clientUrl];
    for (const node of ['syncer012', 'syncer013']) {
      await guide.startReplica(site, node, { flags, join: [far.gossip] });
    }
    // They wait for the single syncer, and write nothing.
    await poll(() => {
      const waiting = [...site.replicas.values()].filter(({ log }) =>
        log.some(({ msg }) => msg.startsWith('syncer011 of this cluster runs in mode single')),
      );
      return waiting.length === 2 ? true : undefined;
    }, 60_000);
    await goesOn(guide, 'while-they-wait');
    expect(leaderOf(site)).toBeUndefined();
    await isNotSucceeded();
    expect(await alone.stop()).toBe(0);
    await hasLeader(site);
    await guide.startReplica(site, 'syncer011', { flags, join: [far.gossip] });
    await goesOn(guide, 'of-three');
    await mappingsAgree(site, etcd.clientUrl);
    await wasUnnoticed(guide, proof);
  }, 300_000);

  it('becomes single again, and the replicas give way to it', async () => {
    const proof = await guide.watchNothingGoes();
    expect(await site.replicas.get('syncer011')!.stop()).toBe(0);
    site.replicas.delete('syncer011');
    await hasLeader(site);
    expect(await migrate('sqlite')).toMatchObject({ differing: 0 });
    alone = await startAlone();
    await poll(() => (leaderOf(site) === undefined ? true : undefined), 60_000);
    await goesOn(guide, 'alone-again');
    for (const daemon of site.replicas.values()) expect(await daemon.stop()).toBe(0);
    site.replicas.clear();
    await goesOn(guide, 'alone-at-last');
    await wasUnnoticed(guide, proof);
  }, 300_000);
});
