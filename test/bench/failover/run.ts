// Benchmark: how long a site of three replicas cannot write after its leader's machine was killed (the syncer and its
// etcd member at once), after both froze, and after the syncer was stopped gracefully. It is measured from outside: an
// instance is registered at another site at that moment, and the time runs until the site's own registry has its copy.
// The limit is the same without a failure. The next leader reports how long each step took, from the suspicion on
// (ha/election/failover-times.ts).

import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { performance } from 'node:perf_hooks';
import { memberAccess } from '../../../daemon/ha/etcd-member/member.ts';
import { createEtcdClient } from '../../../daemon/support/etcd/client.ts';
import { startDaemon } from '../../support/daemon.ts';
import { poll } from '../../support/poll.ts';
import { startApplications } from '../../support/application.ts';
import { readRegistry } from '../../support/checker/read-registry.ts';
import { startRegistry } from '../../support/registry.ts';
import { hasLeader, isWhole, prepareSites } from '../../support/replica-sites.ts';
import { goal, type BenchContext } from '../bench.ts';
import { distribution, type Distribution } from '../statistics.ts';

const rounds = { full: 50, quick: 4 };
/** If the machine is too slow for all rounds, the benchmark ends after this time and judges no goal. */
const limitMs = 480_000;
/** Interval between two looks at the registry. This is the resolution, and counts against us. */
const lookMs = 10;

/** Runs the benchmark. Takes eight minutes at most, one if quick. Needs `etcd`; the registries are labs. */
export async function runFailoverBench({ quick, signal, say }: BenchContext): Promise<object> {
  const count = quick ? rounds.quick : rounds.full;
  await using stack = new AsyncDisposableStack();
  const guide = await prepareSites(['beijing']);
  stack.defer(() => guide.stop());
  const site = guide.sites[0];
  if (site === undefined) throw new Error('there is no site');
  const registry = await startRegistry('lab');
  stack.defer(() => registry.close());
  const applications = startApplications(registry.url);
  stack.defer(() => {
    applications.stop();
  });
  for (const node of site.machines.keys()) await guide.startReplica(site, node);
  const first = site.replicas.values().next().value;
  const far = await startDaemon({
    cluster: 'shanghai',
    registries: [registry.url],
    join: [first?.gossip ?? ''],
    flags: ['--profile', 'local'],
  });
  stack.defer(async () => {
    await far.stop();
  });
  await isWhole(site);
  const service = await applications.service({ serviceName: 'measured' });

  /** Registers an instance at the other site. Returns the time until this site has its copy. */
  const copied = async (): Promise<number> => {
    signal.throwIfAborted();
    const startMs = performance.now();
    const instanceId = await applications.instance(service);
    await poll(
      async () => {
        const { instances } = await readRegistry(site.registry.url);
        const has = instances.some(
          ({ properties }) => properties['syncer-origin-instance'] === instanceId,
        );
        return has ? true : undefined;
      },
      60_000,
      lookMs,
    );
    return performance.now() - startMs;
  };

  /** Ends the leader, and starts it again later. Returns the time until its site writes again. */
  const failover = async (how: 'SIGKILL' | 'SIGSTOP' | 'SIGTERM'): Promise<Failover> => {
    const leader = await hasLeader(site);
    const dataDir = site.machines.get(leader)?.dataDir ?? '';
    const ledEtcd = await leadsEtcd(dataDir);
    const etcd = Number(await readFile(path.join(dataDir, 'etcd/etcd.pid'), 'utf8'));
    const daemon = site.replicas.get(leader);
    if (daemon === undefined) throw new Error(`${leader} does not run`);
    site.replicas.delete(leader);
    const startMs = performance.now();
    if (how !== 'SIGTERM') process.kill(etcd, how);
    if (how === 'SIGSTOP') daemon.signal(how);
    const ending = how === 'SIGSTOP' ? undefined : daemon.stop(how);
    await copied();
    const tookMs = performance.now() - startMs;
    const said = [...site.replicas.values()].flatMap(({ log }) => log.slice(-200));
    const stepsMs = said.findLast(({ handOverMs }) => handOverMs !== undefined)?.handOverMs;
    await ending;
    if (how === 'SIGSTOP') {
      process.kill(etcd, 'SIGCONT');
      daemon.signal('SIGCONT');
      site.replicas.set(leader, daemon);
    } else await guide.startReplica(site, leader);
    await isWhole(site);
    await hasLeader(site);
    return { tookMs, ledEtcd, stepsMs: how === 'SIGTERM' ? undefined : (stepsMs as Steps) };
  };

  const calm: number[] = [];
  const [killed, frozen, stopped]: [Failover[], Failover[], Failover[]] = [[], [], []];
  await copied();
  const startMs = performance.now();
  while (killed.length < count && performance.now() - startMs < limitMs) {
    // The site works normally again once it has written a copy.
    await copied();
    calm.push(await copied());
    killed.push(await failover('SIGKILL'));
    await copied();
    frozen.push(await failover('SIGSTOP'));
    await copied();
    stopped.push(await failover('SIGTERM'));
    const [kill, freeze, stop] = [killed, frozen, stopped].map((list) =>
      Math.round(list.at(-1)?.tookMs ?? 0),
    );
    say(
      `round ${killed.length} of ${count}: kill -9 ${kill} ms, freeze ${freeze} ms, graceful stop ${stop} ms`,
    );
  }
  const [byKill, byFreeze, byStop] = [killed, frozen, stopped].map(timesOf);
  const judged = killed.length >= rounds.full;
  return {
    registry: 'lab',
    quick,
    rounds: killed.length,
    resolutionMs: lookMs,
    copyMilliseconds: distribution(calm),
    killMilliseconds: byKill,
    killSteps: stepsOf(killed),
    freezeMilliseconds: byFreeze,
    freezeSteps: stepsOf(frozen),
    gracefulMilliseconds: byStop,
    goals: [
      goal('failover: ms after kill -9, median', { atMost: 2_000 }, byKill?.all.p50, judged),
      goal('failover: ms after kill -9, worst', { atMost: 1_000 }, byKill?.all.worst, judged),
      goal('failover: ms after a freeze, worst', { atMost: 2_000 }, byFreeze?.all.worst, judged),
      goal(
        'failover: ms of a graceful hand-over, median',
        { atMost: 300 },
        byStop?.all.p50,
        judged,
      ),
      goal(
        'failover: ms of a graceful hand-over, worst',
        { atMost: 300 },
        byStop?.all.worst,
        judged,
      ),
    ],
  };
}

type Steps = Readonly<Record<'certain' | 'free' | 'won' | 'writes', number>>;

interface Failover {
  readonly tookMs: number;
  /** Times since the suspicion: its confirmation, the key removed, the term won, the right to write. */
  readonly stepsMs: Steps | undefined;
  /** Whether its etcd member led the others, which then also have to elect a leader. */
  readonly ledEtcd: boolean;
}

function stepsOf(list: readonly Failover[]): Readonly<Record<keyof Steps, Distribution>> {
  const of = (step: keyof Steps): Distribution =>
    distribution(list.flatMap(({ stepsMs }) => stepsMs?.[step] ?? []));
  return { certain: of('certain'), free: of('free'), won: of('won'), writes: of('writes') };
}

function timesOf(
  list: readonly Failover[],
): Readonly<Record<'all' | 'ledEtcdToo' | 'didNot', Distribution>> {
  const times = (some: readonly Failover[]): Distribution =>
    distribution(some.map(({ tookMs }) => tookMs));
  return {
    all: times(list),
    ledEtcdToo: times(list.filter(({ ledEtcd }) => ledEtcd)),
    didNot: times(list.filter(({ ledEtcd }) => !ledEtcd)),
  };
}

async function leadsEtcd(dataDir: string): Promise<boolean> {
  const client = createEtcdClient(memberAccess(path.join(dataDir, 'etcd')));
  try {
    const { leaderId, memberId } = await client.status();
    return leaderId === memberId;
  } finally {
    client.close();
  }
}
