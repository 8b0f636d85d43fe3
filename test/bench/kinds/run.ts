// Benchmark: the same two figures for every kind of registry, at two real servers of that kind. Each figure has a
// limit in the same run, and should be at most twice as high.

import { setTimeout as wait } from 'node:timers/promises';
import { chosenParts, goal, type Bench, type BenchContext, type Goal } from '../bench.ts';
import { isImported } from '../measured-daemon.ts';
import { measureDelay } from './delay.ts';
import { bareReaderPercent, idlePercent } from './idle.ts';
import { kinds, startTwo, type Kind } from './kinds.ts';
import { fill, nativesPerService, serviceNames, type Registry } from './registry.ts';
import { startSite } from './site.ts';

/** A daemon polls less often once nothing has changed for 15 s, so it is idle after `quietSeconds`. */
const sizes = {
  full: {
    services: 500,
    changed: 15,
    quietSeconds: 16,
    idleSeconds: 8,
    limitSeconds: 3,
  },
  quick: {
    services: 50,
    changed: 4,
    quietSeconds: 2,
    idleSeconds: 2,
    limitSeconds: 1,
  },
};
type Size = typeof sizes.full;
type Pair = readonly [origin: Registry, target: Registry];

const syncLimitMs = 120_000;

/** Runs the benchmark, which takes about a minute for each kind. Parts select kinds: `kinds:nacos`. */
export const runKindsBench: Bench = async (context) => {
  const chosen = chosenParts(context, Object.keys(kinds));
  const size = context.quick ? sizes.quick : sizes.full;
  const results: Record<string, object> = {};
  const leftOut: string[] = [];
  const goals: Goal[] = [];
  const table = [
    '| registry | delay, median | its own | idle load | with a bare reader | without a syncer |',
    '| --- | ---: | ---: | ---: | ---: | ---: |',
  ];
  for (const [name, { start, missing }] of Object.entries(kinds)) {
    if (!chosen.includes(name)) continue;
    if (missing !== undefined) {
      leftOut.push(`${name}: ${missing}`);
      continue;
    }
    const say = (text: string): void => context.say(`${name}: ${text}`);
    const result = await measureKind({ ...context, say }, start, size);
    const { delay, idlePercentOfCore: idle } = result;
    const delays = [delay.medianMs, delay.limitMs] as const;
    const loads = [idle.syncer, idle.bareReader] as const;
    const judge = (figure: string, [measured, limit]: readonly [number, number]): Goal =>
      goal(`kinds: ${name}, ${figure}`, { atMost: 2 * limit }, measured, !context.quick);
    results[name] = result;
    goals.push(
      judge('delay at p50, ms', delays),
      judge('idle load on the registry, % of a core', loads),
    );
    const cells = [
      name,
      ...delays.map((ms) => `${Math.round(ms)} ms`),
      ...[...loads, idle.withoutSyncer].map((percent) => `${percent} %`),
    ];
    table.push(`| ${cells.join(' | ')} |`);
  }
  context.say(`\n${table.join('\n')}`);
  return { registry: 'several kinds', quick: context.quick, size, leftOut, results, goals, table };
};

async function measureKind(context: BenchContext, start: Kind['start'], size: Size) {
  const { say, signal } = context;
  await using stack = new AsyncDisposableStack();
  const pair = await startTwo(start, stack);
  const [origin] = pair;
  const { syncer, intervalMs, delay } = await measureWithDaemons(context, pair, size);

  say('idle without a syncer');
  const bareReader = await bareReaderPercent(origin, intervalMs, size.limitSeconds, signal);
  const withoutSyncer = await idlePercent(origin, size.limitSeconds, signal);
  return {
    delay,
    idlePercentOfCore: { syncer, bareReader, withoutSyncer },
    pollIntervalMs: Math.round(intervalMs),
  };
}

/** Fills the origin, and lets the target follow it. Both have as many instances afterwards. */
async function measureWithDaemons(context: BenchContext, pair: Pair, size: Size) {
  const { say, signal } = context;
  const [origin, target] = pair;
  const names = serviceNames(size.services);
  say(`registering ${names.length} services`);
  await fill(origin, names);
  await using exporting = await startSite(context, 'origin', origin);
  await using following = await startSite(context, 'target', target, exporting.daemon.gossip);
  const startMs = performance.now();
  await following.until(
    ({ peers }) => isImported(peers?.peers[0], names.length * nativesPerService),
    syncLimitMs,
  );
  say('idle with a syncer');
  await wait(Math.max(0, startMs + size.quietSeconds * 1_000 - performance.now()), undefined, {
    signal,
  });
  const syncer = await idlePercent(origin, size.idleSeconds, signal);
  // With the daemon's interval, a bare reader that has to poll has the same delay.
  const intervalMs = (await exporting.state()).registry?.intervalMs;
  if (intervalMs === undefined) throw new Error('the daemon does not say how often it polls');
  say('delay');
  return { syncer, intervalMs, delay: await measureDelay(pair, names, size.changed, signal) };
}
