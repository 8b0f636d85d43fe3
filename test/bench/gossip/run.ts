// Benchmark: our gossip engine, the real serf agent and the npm package `swim` in the same run.
//
// In pools of 10, each member is a process in its own network namespace. In pools of 50, there are five namespaces
// with ten members each; serf runs one process per member, ours runs ten members per process, because fifty Node
// processes would only measure the start of Node. Every packet can be lost, even between members of one namespace.
// Without namespaces, loopback is used, and neither traffic nor loss is measured. Our engine runs in the main threads
// of its processes here. Both use the LAN profile. `swim` runs like ours; it has no user events. The last part measures
// an idle daemon in a pool of ten. Needs the Debian package serf.

import { setTimeout as wait } from 'node:timers/promises';
import { createNetwork, type Network } from '../../support/netns.ts';
import { losePackets, lossUnavailable } from '../../support/packet-loss.ts';
import { serfUnavailable } from '../../support/serf-agent.ts';
import { chosenParts, goal, type BenchContext } from '../bench.ts';
import { distribution } from '../statistics.ts';
import { measureCodec } from './codec.ts';
import { idleDaemon } from './idle-daemon.ts';
import { startNodeSide } from './node-side.ts';
import { startSerfSide } from './serf-side.ts';
import { eventPatienceMs, type Places, type Side } from './side.ts';
import { installSwim } from './swim-package.ts';
import { round, weigh } from './weigh.ts';

const events = 50;
/**
 * How many pools are formed, to measure the time to full membership and the detection of a killed member. Fewer for
 * fifty members, because a member that gossip misses waits a minute for the next push/pull.
 */
const formations: Readonly<Record<number, number>> = { 10: 5, 50: 3 };
/** How long a pool without loss is watched: what a member costs, and whether one is wrongly considered failed. */
const idleMs = 30_000;
const lossMs = 30_000;
const losses = [5, 10] as const;

type Start = (count: number, places: Places) => Promise<Side>;

const sides = {
  serf: startSerfSide,
  ours: startNodeSide,
} as const satisfies Readonly<Record<string, Start>>;

/** The figures that have a goal, milliseconds. */
interface Times {
  readonly fullMembershipMs: ReturnType<typeof distribution>;
  readonly userEventMs: EventTimes;
  readonly killedMemberKnownToAllMs: ReturnType<typeof distribution>;
}

interface EventTimes {
  readonly p50: number;
  readonly p99: number;
  readonly samples: number;
  /** Members that gossip missed, and that got the event only from a later push/pull. */
  readonly missedByGossip: number;
}

/** Runs the benchmark, or its parts `10` and `50`: the size of the pools. Takes about twenty minutes. */
export async function runGossipBench(context: BenchContext): Promise<object> {
  const counts = chosenParts(context, ['10', '50']).map(Number);
  const missing = serfUnavailable();
  if (missing !== undefined) throw new Error(missing);
  const noLoss = lossUnavailable();
  const swimScript = await installSwim();
  const pools: Record<string, object> = {};
  const goals: object[] = [];
  for (const count of counts) {
    const places = noLoss === undefined ? { hosts: count === 10 ? 10 : 5 } : undefined;
    context.say(`pools of ${count}`);
    const times = await formPools(context, count, places?.hosts);
    const serf = await measure(context, count, sides.serf, places?.hosts, times.serf);
    const ours = await measure(context, count, sides.ours, places?.hosts, times.ours);
    const swim = await measureSwim(context, count, swimScript, places?.hosts);
    pools[`members ${count}`] = { serf, ours, swim };
    context.say(JSON.stringify({ serf, ours, swim }));
    goals.push(...ratios(count, serf, ours));
  }
  context.say('an idle daemon');
  const idle = await idleDaemon(context);
  context.say(JSON.stringify(idle));
  return {
    method: {
      events,
      formations,
      idleSeconds: idleMs / 1000,
      secondsPerLoss: lossMs / 1000,
      eventPatienceSeconds: eventPatienceMs / 1000,
      loss: noLoss ?? 'in namespaces, every packet of every member alike',
    },
    pools,
    idleDaemonInPoolOf10: idle,
    codec: measureCodec(),
    goals: [
      ...goals,
      goal('idle daemon in a pool of 10: cores', { atMost: 0.01 }, idle.cores),
      goal('idle daemon in a pool of 10: cores of its gossip', { atMost: 0.01 }, idle.gossipCores),
    ],
  };
}

/** Compares our times with serf's from the same run. */
function ratios(count: number, serf: Times, ours: Times): object[] {
  const judge = (what: string, pick: (times: Times) => number): object =>
    goal(
      `${what}, pool of ${count}: ours by serf's`,
      { atMost: 1.2 },
      round(pick(ours) / pick(serf)),
    );
  return [
    judge('full membership', ({ fullMembershipMs }) => fullMembershipMs.p50),
    judge('user event p50', ({ userEventMs }) => userEventMs.p50),
    judge('user event p99', ({ userEventMs }) => userEventMs.p99),
    judge('killed member known to all', (times) => times.killedMemberKnownToAllMs.p50),
  ];
}

interface PoolTimes {
  readonly formMs: number[];
  readonly detectMs: number[];
}

/** Forms all pools but the last of each side, in turns, so that other load affects both alike. */
async function formPools(
  context: BenchContext,
  count: number,
  hosts: number | undefined,
): Promise<Readonly<Record<keyof typeof sides, PoolTimes>>> {
  const times = {
    serf: { formMs: [] as number[], detectMs: [] as number[] },
    ours: { formMs: [] as number[], detectMs: [] as number[] },
  };
  for (let formation = 1; formation < (formations[count] ?? 1); formation += 1) {
    for (const name of ['serf', 'ours'] as const) {
      context.signal.throwIfAborted();
      const formMs = await formAndKill(count, sides[name], hosts, times[name]);
      context.say(`formed ${formation}, ${name}: ${Math.round(formMs)} ms`);
    }
  }
  return times;
}

/** Forms one pool and kills a member. Adds both times to `times`, and returns the first. */
function formAndKill(
  count: number,
  start: Start,
  hosts: number | undefined,
  times: PoolTimes,
): Promise<number> {
  return inPool(count, start, hosts, async (side) => {
    const formMs = await side.formMs();
    times.formMs.push(formMs);
    times.detectMs.push(await side.detectMs());
    return formMs;
  });
}

async function measure(
  context: BenchContext,
  count: number,
  start: Start,
  hosts: number | undefined,
  { formMs, detectMs }: PoolTimes,
): Promise<Times & object> {
  const { signal } = context;
  return inPool(count, start, hosts, async (side, network) => {
    formMs.push(await side.formMs());
    const latencies: number[] = [];
    for (let index = 0; index < events; index += 1) {
      signal.throwIfAborted();
      latencies.push(...(await side.event(`bench-${index}`)));
    }
    const watched = await watch(side, network, signal);
    detectMs.push(await side.detectMs());
    return {
      fullMembershipMs: distribution(formMs),
      userEventMs: eventTimes(latencies),
      ...watched,
      killedMemberKnownToAllMs: distribution(detectMs),
    };
  });
}

/** Its pools are not used again after loss, because members that `swim` has given up may never come back. */
async function measureSwim(
  { signal }: BenchContext,
  count: number,
  script: readonly string[],
  hosts: number | undefined,
): Promise<object> {
  const start: Start = (members, places) => startNodeSide(members, places, script);
  const { formMs, detectMs }: PoolTimes = { formMs: [], detectMs: [] };
  for (let formation = 0; formation < (formations[count] ?? 1); formation += 1) {
    signal.throwIfAborted();
    await formAndKill(count, start, hosts, { formMs, detectMs });
  }
  const watched = await inPool(count, start, hosts, async (side, network) => {
    await side.formMs();
    return watch(side, network, signal);
  });
  return {
    fullMembershipMs: distribution(formMs),
    ...watched,
    killedMemberKnownToAllMs: distribution(detectMs),
  };
}

/** Returns what an idle member costs, and how often members are wrongly considered failed at each rate of loss. */
async function watch(
  side: Side,
  network: Network | undefined,
  signal: AbortSignal,
): Promise<object> {
  const falseFailures: Record<string, number> = {};
  const before = side.failures();
  const idle = await weigh(side.processes, network?.hosts, idleMs);
  falseFailures['0 %'] = side.failures() - before;
  for (const percent of network === undefined ? [] : losses) {
    for (const host of network?.hosts ?? []) losePackets(host, percent);
    const beforeLoss = side.failures();
    await wait(lossMs, undefined, { signal });
    falseFailures[`${percent} %`] = side.failures() - beforeLoss;
  }
  for (const host of network?.hosts ?? []) losePackets(host, 0);
  return { idle, falseFailures };
}

/** A missed member counts with the time that we waited. */
function eventTimes(latencies: readonly number[]): EventTimes {
  const { p50, p99, samples } = distribution(
    latencies.map((tookMs) => Math.min(tookMs, eventPatienceMs)),
  );
  const missedByGossip = latencies.filter((tookMs) => tookMs >= eventPatienceMs).length;
  return { p50, p99, samples, missedByGossip };
}

/** Starts a pool for `work`, and stops it afterwards. */
async function inPool<T>(
  count: number,
  start: Start,
  hosts: number | undefined,
  work: (side: Side, network: Network | undefined) => Promise<T>,
): Promise<T> {
  const network = hosts === undefined ? undefined : createNetwork(hosts);
  try {
    const places =
      network === undefined
        ? undefined
        : { hosts: network.hosts, membersPerHost: count / network.hosts.length };
    const side = await start(count, places);
    try {
      return await work(side, network);
    } finally {
      await side.stop();
    }
  } finally {
    network?.close();
  }
}
