// Benchmark: the first import of 30,000 instances into a registry (a real ServiceCenter if there is one), with the ETA
// that the daemon shows meanwhile. The limit in the same run is a bare loader that sends the same bodies to a new
// registry with the concurrency that the daemon had.

import { memoryUsage } from 'node:process';
import { startRegistry } from '../../support/registry.ts';
import { benchRegistryKind, goal, type BenchContext } from '../bench.ts';
import { startGeneratedPeer } from '../generated-peer.ts';
import {
  placesAtHand,
  placesInWords,
  useAllCores,
  startRegistryAt,
  type Places,
} from '../cores.ts';
import { isImported, startMeasuredDaemon } from '../measured-daemon.ts';
import { memoryMb, perInstance, processorMs } from '../process-load.ts';
import { distribution, round } from '../statistics.ts';
import { loadBodies, readBodies, type Bodies } from './bare-loader.ts';

const services = 500;
const sizes = { full: 60, quick: 10 };
const limitMs = 300_000;
const lookMs = 200;

interface Look {
  readonly atMs: number;
  readonly left: number;
  readonly inFlight: number;
  readonly etaMs: number | undefined;
}

/** Runs the benchmark. Takes about three minutes; a quick run imports 5,000 and takes one. */
export async function runImportBench(context: BenchContext): Promise<object> {
  const instancesPerService = context.quick ? sizes.quick : sizes.full;
  const found = [];
  try {
    for (const places of placesAtHand) {
      found.push(await compare(context, instancesPerService, places));
    }
  } finally {
    useAllCores();
  }
  const shown = Math.min(...found.map(({ eta }) => eta.shown));
  return {
    registry: benchRegistryKind(),
    quick: context.quick,
    services,
    instances: services * instancesPerService,
    runs: found,
    goals: [
      ...found.map(({ places, shareOfBareLoader }) =>
        goal(
          `import: part of the bare loader, cores ${places}`,
          { atLeast: 0.95 },
          shareOfBareLoader,
          !context.quick,
        ),
      ),
      goal('import: part of the looks that showed an ETA', { atLeast: 0.9 }, shown),
    ],
  };
}

/** Imports by a daemon, then the same by the bare loader. */
export async function compare(context: BenchContext, instancesPerService: number, places: Places) {
  const instances = services * instancesPerService;
  const imported = await importByDaemon(context, instancesPerService, places);
  const concurrency = Math.max(1, Math.round(imported.inFlight.p50));
  const bare = await loadBare(context, imported.bodies, concurrency, places);
  const daemonPerSecond = instances / imported.seconds;
  const barePerSecond = instances / bare.seconds;
  const share = daemonPerSecond / barePerSecond;
  return {
    places,
    pinned: placesInWords[places],
    daemon: {
      seconds: round(imported.seconds, 2),
      instancesPerSecond: Math.round(daemonPerSecond),
      inFlight: imported.inFlight,
      cores: round(imported.cpuMs / 1000 / imported.seconds, 2),
      processorMsPerInstance: perInstance(instances, {
        daemon: imported.cpuMs,
        registry: imported.registryCpuMs,
      }),
      rssPeakMb: imported.rssPeakMb,
      millisecondsToAnswer: imported.answers,
    },
    eta: imported.eta,
    bareLoader: {
      concurrency,
      seconds: round(bare.seconds, 2),
      instancesPerSecond: Math.round(barePerSecond),
      cores: round(bare.cpuMs / 1000 / bare.seconds, 2),
      processorMsPerInstance: perInstance(instances, {
        loader: bare.cpuMs,
        registry: bare.registryCpuMs,
      }),
      rssMb: bare.rssMb,
    },
    shareOfBareLoader: round(share, 3),
  };
}

async function importByDaemon(context: BenchContext, instancesPerService: number, places: Places) {
  const { say } = context;
  const instances = services * instancesPerService;
  await using stack = new AsyncDisposableStack();
  const registry = await startRegistryAt(places, () => startRegistry(benchRegistryKind()));
  stack.defer(() => registry.close());
  const peer = stack.use(
    await startGeneratedPeer({ cluster: 'shanghai', services, instancesPerService }),
  );
  const daemon = stack.use(
    await startMeasuredDaemon(context, {
      cluster: 'beijing',
      registries: [registry.url],
      join: [peer.gossip],
    }),
  );
  const { pid } = daemon.daemon;
  const [startCpuMs, registryStartMs] = [processorMs(pid), processorMs(registry.pid)];
  const stopWatching = daemon.watchAnswers();
  const looks: Look[] = [];
  let startMs: number | undefined;
  let endMs = Number.NaN;
  let saidMs = 0;
  await daemon.until(
    ({ figures, peers }) => {
      const atMs = performance.now();
      const found = peers?.peers[0];
      const inFlight = figures?.queueInFlight ?? 0;
      const copies = found?.copies ?? 0;
      // Starts with the first write that is in flight, because finding the peer is no part of an import.
      if (startMs === undefined && (inFlight > 0 || copies > 0)) startMs = atMs;
      if (startMs === undefined) return undefined;
      looks.push({ atMs, left: instances - copies, inFlight, etaMs: figures?.etaMs });
      if (atMs - saidMs > 2_000) {
        say(`daemon: ${copies} of ${instances}, ETA ${figures?.etaMs ?? 'unknown'} ms`);
        saidMs = atMs;
      }
      // The registry has all copies. The plan shows that nothing is left a moment later.
      if (copies === instances && Number.isNaN(endMs)) endMs = atMs;
      return isImported(found, instances);
    },
    limitMs,
    lookMs,
  );
  const cpuMs = processorMs(pid) - startCpuMs;
  const registryCpuMs = processorMs(registry.pid) - registryStartMs;
  const answers = await stopWatching();
  const seconds = (endMs - (startMs ?? endMs)) / 1000;
  const bodies = await readBodies(registry.url);
  if (bodies.instances.length !== instances) {
    throw new Error(`the registry holds ${bodies.instances.length} copies, not ${instances}`);
  }
  return {
    seconds,
    bodies,
    inFlight: distribution(looks.map(({ inFlight }) => inFlight)),
    cpuMs,
    registryCpuMs,
    rssPeakMb: round(memoryMb(pid).peak),
    answers,
    eta: judgeEta(looks, endMs),
  };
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

async function loadBare(
  { say, signal }: BenchContext,
  bodies: Bodies,
  concurrency: number,
  places: Places,
) {
  await using stack = new AsyncDisposableStack();
  const registry = await startRegistryAt(places, () => startRegistry(benchRegistryKind()));
  stack.defer(() => registry.close());
  say(`bare loader: ${bodies.instances.length} instances, ${concurrency} at once`);
  const startMs = performance.now();
  const [startCpuMs, registryStartMs] = [processorMs(process.pid), processorMs(registry.pid)];
  await loadBodies(registry.url, bodies, concurrency, signal);
  const seconds = (performance.now() - startMs) / 1000;
  return {
    seconds,
    cpuMs: processorMs(process.pid) - startCpuMs,
    registryCpuMs: processorMs(registry.pid) - registryStartMs,
    rssMb: round(memoryUsage().rss / 2 ** 20),
  };
}
