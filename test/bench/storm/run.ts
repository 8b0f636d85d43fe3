// Benchmark: 100 applications with 20 instances each restart within 5 s. Measures how soon after the last restart
// consumers of the other registry find exactly the new instances: with two syncers, and with a bare program.

import { setTimeout as wait } from 'node:timers/promises';
import { startRegistry, type TestRegistry } from '../../support/registry.ts';
import { benchRegistryKind, chosenParts, goal, type BenchContext, type Step } from '../bench.ts';
import {
  isImported,
  program as ownProgram,
  startMeasuredDaemon,
  type MeasuredDaemon,
} from '../measured-daemon.ts';
import { perInstance, processorMs } from '../process-load.ts';
import { release } from '../release.ts';
import { round } from '../statistics.ts';
import {
  clientOf,
  createServices,
  instances,
  instancesEach,
  restartAll,
  services,
  startAll,
  type Restart,
} from './applications.ts';
import { mirror } from './bare-mirror.ts';
import { startCountingProxy } from './counting-proxy.ts';
import { Finder } from './finder.ts';

/** Only the first restart stops instances whose age the syncer does not know, which makes their loss suspicious. */
const eachKind: readonly Restart[] = ['allStopFirst', 'rolling'];
/** The resolution, which counts against whatever is measured. */
const lookEveryMs = 50;
const limitMs = 60_000;
const lastStateGoal = { atMost: 1 };
/**
 * Applications do not wait for each other. Through a few connections, a busy machine would stretch their restart, and
 * the syncers would seem to keep up.
 */
const suddenCase = { connections: 500, quietMs: 10_000, goal: { atMost: 2 } };
const figureNames: Readonly<Record<Restart, string>> = {
  allStopFirst:
    'restart of 2,000 instances in 5 s, all stop first: last state at the other site after',
  rolling: 'rolling restart of 2,000 instances in 5 s: last state at the other site after',
  sudden: 'restart of 2,000 instances in 4 s, behind a proxy: last state at the other site after',
};

/** Runs the benchmark. Takes three minutes. */
export async function runStormBench(context: BenchContext): Promise<object> {
  const parts = chosenParts(context, ['syncers', 'bare', 'checking', 'sudden']);
  const restarts = context.quick ? eachKind : [...eachKind, 'rolling' as const];
  const syncers = parts.includes('syncers') ? await withSyncers(context, restarts) : undefined;
  const bare = parts.includes('bare') ? await withBareMirror(context, restarts) : undefined;
  const checking = parts.includes('checking')
    ? await withBareMirror(context, restarts, true)
    : undefined;
  const sudden = parts.includes('sudden') ? await compareSudden(context) : undefined;
  const limits = { 'bare mirror': bare, 'bare mirror that checks removals': checking };
  const figures = eachKind.flatMap((kind) =>
    Object.entries(limits).map(([of, limit]) => ({
      name: figureNames[kind],
      unit: 's',
      measured: syncers === undefined ? Number.NaN : worstOf(syncers, kind),
      limit: { of, value: limit === undefined ? Number.NaN : worstOf(limit, kind) },
      ...(syncers && limit && { goal: lastStateGoal }),
    })),
  );
  return {
    registry: benchRegistryKind(),
    quick: context.quick,
    applications: services.length,
    instances,
    syncers,
    bare,
    checking,
    sudden: sudden?.runs,
    figures: [...((syncers ?? bare ?? checking) ? figures : []), ...(sudden?.figures ?? [])],
    goals: [
      goal('storm: writes per restarted instance', { atMost: 2 }, syncers?.writesPerInstance),
    ],
  };
}

/** The figure of the headline benchmark. */
export const stormStep: Step = async (context) => [
  {
    name: figureNames.rolling,
    unit: 's',
    measured: worstOf(await withSyncers(context, ['rolling', 'rolling']), 'rolling'),
    limit: {
      of: 'bare mirror',
      value: worstOf(await withBareMirror(context, ['rolling']), 'rolling'),
    },
    goal: lastStateGoal,
  },
];

async function compareSudden(context: BenchContext) {
  // The applications and the proxy run in this process, which is slower the first time.
  await withBareMirror(context, ['sudden']);
  const syncers = await withSyncers(context, ['sudden']);
  const released = await withSyncers(context, ['sudden'], release.program());
  const checking = await withBareMirror(context, ['sudden'], true);
  const limits = { [release.name]: released, 'bare mirror that checks removals': checking };
  const figures = Object.entries(limits).map(([of, limit]) => ({
    name: figureNames.sudden,
    unit: 's',
    measured: worstOf(syncers, 'sudden'),
    limit: { of, value: worstOf(limit, 'sudden') },
    goal: suddenCase.goal,
  }));
  return { runs: { syncers, released, checking }, figures };
}

function worstOf({ restarts }: Awaited<ReturnType<typeof withBareMirror>>, kind: Restart): number {
  const ofKind = restarts.filter(({ restart }) => restart === kind);
  return Math.max(...ofKind.map((each) => each.secondsToLastState));
}

async function withSyncers(
  context: BenchContext,
  restarts: readonly Restart[],
  program = ownProgram,
) {
  await using stack = new AsyncDisposableStack();
  const sites = await startSites(context, restarts, stack);
  const beijing = stack.use(
    await startMeasuredDaemon(context, {
      cluster: 'beijing',
      registries: [sites.originUrl],
      program,
    }),
  );
  const join = [beijing.daemon.gossip];
  const shanghai = stack.use(
    await startMeasuredDaemon(context, {
      cluster: 'shanghai',
      registries: [sites.otherUrl],
      join,
      program,
    }),
  );
  await shanghai.until(
    ({ peers }) => peers?.peers.some((peer) => isImported(peer, instances)),
    limitMs,
  );
  const sinceMs = Date.now();
  const pids = { originSyncer: beijing.daemon.pid, otherSyncer: shanghai.daemon.pid };
  const measured = await sites.measure(program === ownProgram ? 'syncers' : 'released', pids);
  const writes = await writesSince(shanghai, sinceMs);
  return { restarts: measured, writesPerInstance: round(writes / restarts.length / instances, 2) };
}

async function withBareMirror(context: BenchContext, restarts: readonly Restart[], checks = false) {
  await using stack = new AsyncDisposableStack();
  const sites = await startSites(context, restarts, stack);
  const ended = new AbortController();
  const [measured] = await Promise.all([
    sites.measure(checks ? 'checking' : 'bare', {}).finally(() => ended.abort()),
    mirror(sites.originUrl, sites.otherUrl, checks, ended.signal),
  ]);
  return { restarts: measured };
}

/** Starts two registries, with the applications in the first. */
async function startSites(
  { signal, say }: BenchContext,
  restarts: readonly Restart[],
  stack: AsyncDisposableStack,
) {
  const start = async (): Promise<TestRegistry> =>
    stack.adopt(await startRegistry(benchRegistryKind()), (registry) => registry.close());
  const [origin, other] = await Promise.all([start(), start()]);
  const sudden = restarts.includes('sudden') ? suddenCase : undefined;
  const proxy = sudden && stack.use(await startCountingProxy(other.url));
  const client = stack.adopt(clientOf(origin.url, sudden?.connections), (each) => each.close());
  await createServices(client);
  await startAll(client);

  const measure = async (name: string, more: Pids) => {
    const pids = {
      originRegistry: origin.pid,
      otherRegistry: other.pid,
      benchmark: process.pid,
      ...more,
    };
    await untilFound(other.url, 0, signal);
    await wait(sudden?.quietMs ?? 0, undefined, { signal });
    const results = [];
    for (const [index, restart] of restarts.entries()) {
      const used = watchProcessors(pids);
      const beganMs = performance.now();
      await restartAll(client, index + 1, restart);
      const restartedMs = performance.now();
      await untilFound(other.url, index + 1, signal);
      const secondsToLastState = round((performance.now() - restartedMs) / 1000, 2);
      const restartSeconds = round((restartedMs - beganMs) / 1000, 2);
      say(`${name}, ${restart} in ${restartSeconds} s: last state after ${secondsToLastState} s`);
      results.push({
        restart,
        restartSeconds,
        secondsToLastState,
        processorMsPerInstance: used(),
        callsEachSecond: proxy?.timeline(beganMs),
      });
    }
    return results;
  };
  return { originUrl: origin.url, otherUrl: (proxy ?? other).url, measure };
}

type Pids = Readonly<Record<string, number>>;

/** Returns a function for the processor time that each process has taken since, per instance. */
function watchProcessors(pids: Pids): () => Record<string, number> {
  const all = Object.entries(pids).map(([name, pid]) => ({ name, pid, fromMs: processorMs(pid) }));
  return () =>
    perInstance(
      instances,
      Object.fromEntries(all.map(({ name, pid, fromMs }) => [name, processorMs(pid) - fromMs])),
    );
}

/** Resolves when every application has exactly the instances of this generation. */
async function untilFound(url: string, generation: number, signal: AbortSignal): Promise<void> {
  await using finder = new Finder(url, services);
  const endMs = performance.now() + limitMs;
  const behindOf = async (some: typeof services): Promise<typeof services> => {
    const found = await finder.lookUp(some);
    return some.filter((_service, index) => {
      const all = found.get(index) ?? [];
      return (
        all.length !== instancesEach ||
        all.some(({ properties }) => properties.generation !== `${generation}`)
      );
    });
  };
  let behind = services;
  for (;;) {
    // Reading all of them at each look would take a core from whatever is measured.
    if ((await behindOf(behind.slice(-1))).length === 0) behind = await behindOf(services);
    if (behind.length === 0) return;
    if (performance.now() > endMs) {
      throw new Error(`up to ${behind.length} applications are still behind after ${limitMs} ms`);
    }
    await wait(lookEveryMs, undefined, { signal });
  }
}

async function writesSince({ control }: MeasuredDaemon, sinceMs: number): Promise<number> {
  let writes = 0;
  for (const { serviceName } of services) {
    const request = { cluster: '', service: serviceName, instance: '', action: '', limit: 1_000 };
    const { entries } = await control.call('listActivity', request);
    writes += entries.filter(({ timeMs, instance, action }) => {
      const isWrite = ['created', 'updated', 'removed'].includes(action);
      return timeMs >= sinceMs && instance !== '' && isWrite;
    }).length;
  }
  return writes;
}
