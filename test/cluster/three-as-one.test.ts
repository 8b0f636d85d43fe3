// Three replicas act as one, both for another site and for people who decide about held removals at any of them, no
// matter which one leads next. Real daemons, real etcd, lab registries.
// @module-tag etcd

import { credentials } from '@grpc/grpc-js';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { netTransport } from '../../daemon/mesh/gossip/transport/net-transport.ts';
import { createInProcessPool } from '../../daemon/mesh/gossip/worker/in-process-pool.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemRandom } from '../../daemon/support/random.ts';
import { thisAccount } from '../../proto/control/caller.ts';
import { callOn } from '../../proto/control/client.ts';
import { grpcTransport } from '../../proto/control/socket-transport.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { goesOn } from '../support/cluster-checks.ts';
import { daemonState } from '../support/daemon-state.ts';
import { startDaemon, type LogLine, type TestDaemon } from '../support/daemon.ts';
import { etcdPid } from '../support/etcd-process.ts';
import { freePort } from '../support/free-port.ts';
import { memberSettings } from '../support/member-settings.ts';
import { poll } from '../support/poll.ts';
import {
  hasLeader,
  isWhole,
  prepareSites,
  type ReplicaSite,
  type ReplicaSites,
} from '../support/replica-sites.ts';
import { askSyncer, type SyncerRun } from '../support/run-syncer.ts';

/** How many of the five instances of a site disappear unseen. */
const lost = 4;

let guide: ReplicaSites;
let site: ReplicaSite;
let farSite: ReplicaSite;
let far: TestDaemon;

const startFar = (): Promise<TestDaemon> => {
  const machine = farSite.machines.get('syncer021')!;
  return startDaemon({
    cluster: farSite.cluster,
    node: 'syncer021',
    registries: [farSite.registry.url],
    dataDir: machine.dataDir,
    gossipPort: machine.gossip,
    rpcPort: machine.rpc,
    flags: ['--profile', 'local'],
  });
};

interface Held {
  readonly id: string;
  readonly decision: string;
}

/** Runs `syncer held …` at one replica. */
async function held(node: string, ...words: readonly string[]): Promise<SyncerRun> {
  return askSyncer(site.machines.get(node)!.dataDir, ['held', ...words, '--json']);
}
const decided = { code: 0, error: '' };
const listed = async (node: string): Promise<readonly Held[]> => {
  const { dataDir } = site.machines.get(node)!;
  const { out, error } = await askSyncer(dataDir, ['held', 'list', '--json']);
  if (out === '') throw new Error(`${node}: ${error}`);
  const { held: list } = JSON.parse(out) as { held: readonly Held[] };
  return [...list].sort((one, other) => (one.id < other.id ? -1 : 1));
};

/** Ids of the copies at the site. */
async function copies(): Promise<readonly string[]> {
  const { instances } = await readRegistry(site.registry.url);
  return instances
    .filter(({ properties }) => properties['syncer-epoch'] !== undefined)
    .map(({ instanceId }) => instanceId)
    .sort();
}

describe('a site of three', () => {
  beforeAll(async () => {
    guide = await prepareSites(['beijing', 'shanghai']);
    [site, farSite] = guide.sites as [ReplicaSite, ReplicaSite];
    far = await startFar();
    await Promise.all(
      [...site.machines.keys()].map((node) =>
        guide.startReplica(site, node, { join: [far.gossip] }),
      ),
    );
    await isWhole(site);
    await guide.inSync(120_000);
  }, 240_000);
  afterAll(async () => {
    await far.stop();
    await guide.stop();
  }, 120_000);

  it(
    'looks like one cluster to another site, which continues with another replica without a snapshot',
    { tags: 'posix' },
    async () => {
      const { out } = await askSyncer(far.dataDir, ['sites', '--json']);
      const { clusters } = JSON.parse(out) as { clusters: { name: string; replicas: object[] }[] };
      const sizes = Object.fromEntries(
        clusters.map(({ name, replicas }) => [name, replicas.length]),
      );
      expect(sizes).toEqual({ beijing: 3, shanghai: 1 });

      // A follower that has just started may not have the leader's log yet, and would rightly send a snapshot.
      const positions = async (): Promise<number> => {
        const replicas = [...site.replicas.values()];
        const states = await Promise.all(replicas.map(({ dataDir }) => daemonState(dataDir)));
        return new Set(
          states.map(({ figures }) => `${figures!.exportEpoch} ${figures!.exportRevision}`),
        ).size;
      };
      await expect.poll(positions, { interval: 250, timeout: 60_000 }).toBe(1);

      const came = (words: string): readonly LogLine[] =>
        far.log.filter(({ msg }) => msg === words);
      const connected = 'import from beijing: connected';
      const before = came(connected).length;
      const snapshots = (): number =>
        far.log.filter(({ msg }) => msg.startsWith('snapshot of beijing')).length;
      const first = snapshots();
      expect(first).toBeGreaterThan(0);
      // Not by its address, which is no listening port if the replica pushes.
      const serving = () => String(came(connected).at(-1)?.replica);
      const served = site.replicas.get(serving())!;
      served.signal('SIGSTOP');
      try {
        await poll(() => came(connected).length > before || undefined, 60_000);
      } finally {
        served.signal('SIGCONT');
      }
      expect(serving()).not.toBe(served.node);
      await goesOn(guide, 'after-the-move');
      expect(snapshots()).toBe(first);
    },
  );

  it('hands the lead to a chosen replica, and shows the same site at each', async () => {
    const replicas = [...site.replicas];
    for (const [node] of replicas.slice(0, 2)) {
      await isWhole(site);
      const { out, error } = await askSyncer(replicas[0]![1].dataDir, [
        'replicas',
        'transfer-leader',
        node,
        '--json',
      ]);
      expect(error).toBe('');
      expect(JSON.parse(out)).toMatchObject({ to: node });
      // The other site reports to one replica, which cannot be both of these leaders.
      const copiesThere = async () =>
        (await daemonState(replicas[2]![1].dataDir)).links?.links.find(
          ({ to }) => to === farSite.cluster,
        )?.instances;
      await isWhole(site);
      await expect.poll(copiesThere).toBeGreaterThan(0);
    }
    await goesOn(guide, 'after-the-hand-over');
    // The first change may have come in a snapshot, whose records have no delay.
    await goesOn(guide, 'over-the-new-stream');
    for (const [node, replica] of replicas) {
      // Only the leader measures a delay.
      await expect
        .poll(async () => (await daemonState(replica.dataDir)).figures?.lag?.samples)
        .toBeGreaterThan(0);
      expect((await daemonState(replica.dataDir)).identity?.node).toBe(node);
    }
  });

  it('answers only its own replicas on the RPC port, and takes no command there', async () => {
    const { rpc: target } = [...site.replicas.values()][0]!;
    const connection = grpcTransport({ target, credentials: credentials.createInsecure() }, target);
    for (const caller of [thisAccount(), { token: '' }, { token: 'guessed' }]) {
      const call = callOn(connection, caller);
      await expect(call('getState', {})).rejects.toMatchObject({ code: 'access.token' });
      await expect(call('resume', { cluster: '' })).rejects.toMatchObject({
        code: 'control.unsupported',
      });
    }
    connection.close();
  });

  it('announces a change to a Go syncer once', async () => {
    const tags = { 'syncer-cluster-name': 'go', 'syncer-rpc-port': String(await freePort()) };
    const listener = createInProcessPool(memberSettings('listener', { profile: 'local', tags }), {
      clock: systemClock,
      random: systemRandom,
      logger: silentLogger,
      openTransport: netTransport(systemClock),
    });
    const { applications } = site;
    const service = await applications.service({ serviceName: 'announced' });
    await applications.instance(service);
    await guide.inSync(60_000);
    await listener.start();
    try {
      let heard = 0;
      listener.onEvent((event) => {
        if (event.type !== 'user-event' || event.event.name !== 'discovered') return;
        if (Buffer.from(event.event.payload).toString() === site.cluster) heard += 1;
      });
      await listener.join([far.gossip]);
      await poll(() => heard > 0 || undefined, 60_000);
      heard = 0;
      await applications.instance(service);
      await poll(() => heard > 0 || undefined, 60_000);
      await wait(2_000);
      // The regular one of every 25 s may come in between, but never one from each replica.
      expect(heard).toBeLessThan(3);
    } finally {
      await listener.leave();
    }
  });

  it(
    'holds a mass removal, which a follower approves and the next leader carries out',
    { tags: 'posix' },
    async () => {
      const all = await copies();
      // They disappear while their syncer is down, and it loses its data, so nobody saw them leave.
      await far.stop('SIGKILL');
      await rm(farSite.machines.get('syncer021')!.dataDir, { recursive: true });
      for (const id of farSite.applications.ids().slice(0, lost)) {
        const [serviceId = '', instanceId = ''] = id.split('/');
        await farSite.applications.remove(serviceId, instanceId);
      }
      far = await startFar();
      const nodes = [...site.machines.keys()];
      const first = await poll(
        async () => {
          const lists = await Promise.all(nodes.map(listed));
          for (const list of lists) expect(list).toEqual(lists[0]);
          return lists[0]?.length === lost ? lists[0] : undefined;
        },
        90_000,
        500,
      );
      expect(first.map(({ decision }) => decision)).toEqual(Array(lost).fill('waiting'));
      const [gone, kept, shortly, waiting] = first.map(({ id }) => id) as [
        string,
        string,
        string,
        string,
      ];

      const leader = await hasLeader(site);
      const followers = nodes.filter((node) => node !== leader);
      const [one, other] = followers as [string, string];
      expect(await held(one, 'keep', kept)).toMatchObject(decided);
      expect(await held(one, 'keep', shortly, '--for', '1h')).toMatchObject(decided);
      // The leader dies before it can carry out the decision.
      const paused = site.replicas.get(leader)!;
      const itsEtcd = await etcdPid(site, leader);
      paused.signal('SIGSTOP');
      site.replicas.delete(leader);
      expect(await held(other, 'approve', gone)).toMatchObject(decided);
      await paused.stop('SIGKILL');
      expect(await hasLeader(site)).not.toBe(leader);
      await poll(async () => ((await copies()).includes(gone) ? undefined : true), 60_000, 250);
      for (const node of followers) {
        await poll(
          async () => {
            expect(await listed(node)).toMatchObject([
              { id: kept, decision: 'keep' },
              { id: shortly, decision: 'keep' },
              { id: waiting, decision: 'waiting' },
            ]);
            return true;
          },
          60_000,
          250,
        );
      }
      expect(await copies()).toEqual(all.filter((id) => id !== gone));
      // Its etcd takes up to four seconds to end, and counts for the quorum until then.
      await poll(() => !existsSync(`/proc/${itsEtcd}`) || undefined, 60_000);
    },
  );

  it(
    'accepts no decision about it while etcd has no quorum, and reports that',
    { tags: 'posix' },
    async () => {
      const [one, other] = [...site.replicas.keys()] as [string, string];
      const [before, all] = [await listed(one), await copies()];
      const pid = await etcdPid(site, other);
      process.kill(pid, 'SIGSTOP');
      try {
        const refused = await held(one, 'approve', '--all');
        expect(refused).toMatchObject({ code: 69, out: '' });
        expect(refused.error).toContain('has not confirmed');
        expect((await listed(one)).map(({ id }) => id)).toEqual(before.map(({ id }) => id));
        await wait(1_000);
        expect(await copies()).toEqual(all);
      } finally {
        process.kill(pid, 'SIGCONT');
      }
      // etcd applies writes in order. Once a later decision is stored, the refused one can no longer take effect.
      const kept = before.find(({ decision }) => decision === 'keep')!;
      await poll(async () => (await held(one, 'keep', kept.id)).code === 0 || undefined, 60_000);
      expect((await listed(one)).map(({ decision }) => decision)).toEqual(
        before.map(({ decision }) => decision),
      );
    },
  );
});
