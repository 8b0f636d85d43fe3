// Benchmark: a pair of our daemons beside a pair of Go syncers (GO_SYNCER_BIN), each with its default settings. A
// third pair is ours with a limit on reading.

import { setTimeout as wait } from 'node:timers/promises';
import { startGoSyncer } from '../../support/go-syncer.ts';
import type { BenchContext, Figure } from '../bench.ts';
import { startMeasuredDaemon } from '../measured-daemon.ts';
import { distribution } from '../statistics.ts';
import { instancesPerService, startPair, tickMs, type Pair, type StartSyncer } from './pair.ts';

const sizes = {
  // Our daemon's start is over after a minute.
  full: { services: 200, settleTicks: 2, idleTicks: 2 },
  quick: { services: 50, settleTicks: 1, idleTicks: 1 },
};
const changes = 30;
/** Meant to load the registry no more than a Go syncer does, which a figure checks. */
const maxReadShare = '1.5%';

/** Takes under four minutes. Calls `onWaiting` after the imports, when it only waits for ticks of the Go syncer. */
export async function goSyncerStep(
  context: BenchContext,
  onWaiting: () => void,
): Promise<readonly Figure[]> {
  const { signal, say } = context;
  const { services, settleTicks, idleTicks } = context.quick ? sizes.quick : sizes.full;
  await using stack = new AsyncDisposableStack();
  say(`registering ${services} services for each pair`);
  const ourPair = await startPair(ourSyncer(context), services, stack, signal);
  const limitedSyncer = ourSyncer(context, { SYNCER_REGISTRY_MAX_READ_SHARE: maxReadShare });
  const limitedPair = await startPair(limitedSyncer, services, stack, signal);
  const goPair = await startPair(goSyncer, services, stack, signal);
  // One after the other, because an import needs all cores.
  const ourImport = await ourPair.firstImport();
  const goImport = await goPair.firstImport();
  const limitedImport = await limitedPair.firstImport();
  say(`first import: ours ${Math.round(ourImport.ms)} ms, Go syncer ${Math.round(goImport.ms)} ms`);
  onWaiting();

  const measure = async (
    pair: Pair,
    importMs: number,
    turn?: Promise<unknown>,
  ): Promise<Measured> => {
    if (Number.isNaN(importMs)) return { failure: 'the first import did not finish' };
    // Whole ticks contain all periodic work of a Go syncer. Starting at a tick, all changes arrive with the next one.
    const settleMs = settleTicks * tickMs - ((performance.now() - goImport.startMs) % tickMs);
    await wait(settleMs, undefined, { signal });
    const idle = await pair.idle((idleTicks * tickMs) / 1000);
    const lost = await pair.missing();
    if (lost > 0) return { importMs, ...idle, failure: `${lost} copies were missing` };
    await turn;
    const delays = await pair.delays(changes);
    const late = delays.filter(Number.isNaN).length;
    if (late > 0) return { importMs, ...idle, failure: `${late} new instances did not arrive` };
    const { p50, worst } = distribution(delays);
    return { importMs, ...idle, p50, worst };
  };
  const atDefaults = Promise.all([measure(ourPair, ourImport.ms), measure(goPair, goImport.ms)]);
  // The limit counts the duration of reads, which the observers of the other pairs would multiply on a small machine.
  const [[ours, go], limited] = await Promise.all([
    atDefaults,
    measure(limitedPair, limitedImport.ms, atDefaults),
  ]);
  const failure = ours.failure ?? limited.failure;
  if (failure !== undefined) throw new Error(`with our daemons, ${failure}`);

  const of = `Go syncer, tick ${tickMs / 1000} s`;
  const figure = (name: string, unit: string, key: Key, pair = ours): Figure => ({
    name,
    unit,
    measured: pair[key] ?? Number.NaN,
    limit: { of, value: go[key] ?? Number.NaN, failure: go.failure },
  });
  const setting = `maxReadShare ${maxReadShare}`;
  const copies = (services * instancesPerService).toLocaleString('en');
  return [
    figure(`new instance among ${services} services, p50`, 'ms', 'p50'),
    figure(`new instance among ${services} services, worst of ${changes}`, 'ms', 'worst'),
    { ...figure(`start and first import of ${copies}`, 'ms', 'importMs'), goal: { timesLimit: 1 } },
    figure('idle pair: memory of a syncer', 'MB', 'rssMb'),
    figure('idle pair: processor time of a syncer', '% of a core', 'syncerPercent'),
    figure('idle pair: processor time of a registry', '% of a core', 'registryPercent'),
    {
      ...figure(
        `${setting}: processor time of a registry`,
        '% of a core',
        'registryPercent',
        limited,
      ),
      goal: { timesLimit: 1 },
    },
    { ...figure(`${setting}: new instance, p50`, 'ms', 'p50', limited), goal: { timesLimit: 0.1 } },
  ];
}

type Key = 'importMs' | 'p50' | 'worst' | keyof Awaited<ReturnType<Pair['idle']>>;
/** After a failure, the later figures are missing. */
type Measured = Partial<Record<Key, number>> & { readonly failure?: string };

function ourSyncer(context: BenchContext, env: Readonly<Record<string, string>> = {}): StartSyncer {
  return async (cluster, registry, join) => {
    const started = await startMeasuredDaemon(context, {
      cluster,
      registries: [registry],
      env,
      ...(join === undefined ? {} : { join: [join] }),
    });
    const { pid, gossip } = started.daemon;
    return { pid, gossip, [Symbol.asyncDispose]: () => started[Symbol.asyncDispose]() };
  };
}

const goSyncer: StartSyncer = async (cluster, registry, join) => {
  const syncer = await startGoSyncer({
    cluster,
    registry,
    ...(join === undefined ? {} : { join }),
  });
  return { pid: syncer.pid(), gossip: syncer.gossip, [Symbol.asyncDispose]: () => syncer.close() };
};
