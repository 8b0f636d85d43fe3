// Benchmark: the first import of 30,000 instances into a registry (a real ServiceCenter if there is one), with the ETA
// that the daemon shows meanwhile. The limit in the same run is a bare loader that sends the same bodies to a new
// registry with the concurrency that the daemon had. The last release imports the same.

import { startRegistry } from '../../support/registry.ts';
import { benchRegistryKind, goal, type BenchContext, type Figure, type Step } from '../bench.ts';
import { perInstance, processorMs } from '../process-load.ts';
import { release } from '../release.ts';
import { distribution, round } from '../statistics.ts';
import { loadBodies, readBodies, type Bodies } from './bare-loader.ts';
import { measureImport, type Look } from './measure.ts';

const services = 500;
const instancesPerService = { full: 60, quick: 10 };
const loaderLimitMs = 300_000;

/** Runs the benchmark. Takes about a minute; a quick run imports 5,000. */
export async function runImportBench(context: BenchContext): Promise<object> {
  const released = await importByDaemon(context, release.program());
  const compared = await compare(context);
  const { shown } = compared.eta;
  return {
    registry: benchRegistryKind(),
    quick: context.quick,
    services,
    ...compared,
    figures: [
      ...figuresOf(compared),
      besideRelease('time', 's', compared.daemon.seconds, released.seconds),
      besideRelease(
        'processor time per copy',
        'ms',
        compared.daemon.processorMsPerInstance.daemon,
        released.cpuMs / released.instances,
      ),
      besideRelease('most memory', 'MB', compared.daemon.rssPeakMb, released.rssPeakMb),
    ],
    goals: [
      goal('import: part of the looks that showed an ETA', { atLeast: 0.9 }, shown, !context.quick),
    ],
  };
}

export const importStep: Step = async (context) => figuresOf(await compare(context));

function besideRelease(name: string, unit: string, measured: number, value: number): Figure {
  return {
    name: `import, ${name}`,
    unit,
    measured,
    limit: { of: release.name, value },
    goal: { timesLimit: 1 },
  };
}

function figuresOf(compared: Awaited<ReturnType<typeof compare>>): readonly Figure[] {
  const { instances, daemon, bareLoader } = compared;
  const name = `import of ${instances.toLocaleString('en')}`;
  return [
    {
      name: `${name}, processor time per copy`,
      unit: 'ms',
      measured: daemon.processorMsPerInstance.daemon,
      limit: { of: 'bare loader', value: bareLoader.processorMsPerInstance.loader },
      goal: { timesLimit: 2 },
    },
    {
      name: `${name}, most memory`,
      unit: 'MB',
      measured: daemon.rssPeakMb,
      limit: { of: 'bare loader', value: bareLoader.rssPeakMb },
      goal: { atMost: 300 },
    },
  ];
}

/** Imports by a daemon, then the same by the bare loader. */
async function compare(context: BenchContext) {
  const imported = await importByDaemon(context);
  const { instances, looks } = imported;
  const inFlight = distribution(looks.filter(({ left }) => left > 0).map((look) => look.inFlight));
  const concurrency = inFlight.p50 > 1 ? Math.round(inFlight.p50) : 1;
  const bare = await loadBare(context, imported.bodies, concurrency);
  return {
    instances,
    daemon: {
      seconds: round(imported.seconds, 2),
      inFlight,
      processorMsPerInstance: perInstance(instances, {
        daemon: imported.cpuMs,
        daemonAfterwards: imported.afterwardsCpuMs,
        registry: imported.registryCpuMs,
      }),
      rssPeakMb: imported.rssPeakMb,
    },
    eta: judgeEta(looks, imported.endMs),
    bareLoader: {
      concurrency,
      seconds: round(bare.seconds, 2),
      processorMsPerInstance: perInstance(instances, {
        loader: bare.cpuMs,
        registry: bare.registryCpuMs,
      }),
      rssPeakMb: round(bare.rssPeakMb),
    },
  };
}

async function importByDaemon(context: BenchContext, program?: string) {
  await using stack = new AsyncDisposableStack();
  const registry = await startRegistry(benchRegistryKind());
  stack.defer(() => registry.close());
  const imported = await measureImport(
    context,
    registry,
    {
      services,
      instancesPerService: instancesPerService[context.quick ? 'quick' : 'full'],
    },
    program,
  );
  const bodies = await readBodies(registry.url);
  const { length } = bodies.instances;
  if (length !== imported.instances) {
    throw new Error(`the registry holds ${length} copies, not ${imported.instances}`);
  }
  return { ...imported, bodies };
}

/** Returns how often an ETA was shown, and how far it was from the real end, at several points of the import. */
function judgeEta(looks: readonly Look[], endMs: number) {
  // In the last half second, an ETA is of no use.
  const open = looks.filter(({ left, atMs }) => left > 0 && endMs - atMs > 500);
  const shown = open.filter(({ etaMs }) => etaMs !== undefined).length / Math.max(1, open.length);
  const total = looks[0]?.left ?? 0;
  const at = (share: number): object | undefined => {
    const look = open.find(({ left }) => left <= total * (1 - share));
    if (look?.etaMs === undefined) return undefined;
    const came = endMs - look.atMs;
    return {
      donePart: share,
      saidSeconds: round(look.etaMs / 1000),
      cameSeconds: round(came / 1000),
    };
  };
  const errors = open
    .filter(({ etaMs }) => etaMs !== undefined)
    .map(({ etaMs = 0, atMs }) => Math.abs(etaMs - (endMs - atMs)) / (endMs - atMs));
  return {
    shown: round(shown, 3),
    /** |ETA − real time| ÷ real time, over all samples. */
    relativeError: distribution(errors.map((error) => error * 100)),
    relativeErrorUnit: 'percent',
    along: [0.1, 0.25, 0.5, 0.75].map(at),
  };
}

async function loadBare({ say, signal }: BenchContext, bodies: Bodies, concurrency: number) {
  await using stack = new AsyncDisposableStack();
  const registry = await startRegistry(benchRegistryKind());
  stack.defer(() => registry.close());
  say(`bare loader: ${bodies.instances.length} instances, ${concurrency} at once`);
  const registryStartMs = processorMs(registry.pid);
  const load = await loadBodies(
    { url: registry.url, bodies, concurrency },
    AbortSignal.any([signal, AbortSignal.timeout(loaderLimitMs)]),
  );
  return { ...load, registryCpuMs: processorMs(registry.pid) - registryStartMs };
}
