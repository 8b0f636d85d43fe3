// The first import of 10,000 instances into an empty registry of each kind. The limit in the same run is a bare loader
// that sends the same content to another one.

import { startGeneratedPeer } from '../generated-peer.ts';
import { poll } from '../../support/poll.ts';
import { goal, type BenchContext } from '../bench.ts';
import {
  placesAtHand,
  placesInWords,
  useAllCores,
  startRegistryAt,
  type Places,
} from '../cores.ts';
import { isImported, startMeasuredDaemon } from '../measured-daemon.ts';
import { memoryMb, perInstance, processorMs } from '../process-load.ts';
import { childrenMs } from '../process-tree.ts';
import { distribution, round } from '../statistics.ts';
import type { KindAtHand } from './kinds-at-hand.ts';
import { load, readLoad, type Load } from './loaders.ts';

const services = 500;
const sizes = { full: 20, quick: 2 };
const limitMs = 600_000;
const lookMs = 100;
const listedLimitMs = 60_000;

/** Measures one kind, without pinned processes, and with the registry and its writer on different cores. */
export async function measureImport(context: BenchContext, kind: KindAtHand) {
  const perService = context.quick ? sizes.quick : sizes.full;
  const instances = services * perService;
  const found = [];
  try {
    for (const places of placesAtHand) {
      found.push(await compare(context, kind, perService, places));
    }
  } finally {
    useAllCores();
  }
  return {
    kind: kind.kind,
    services,
    instances,
    runs: found,
    goals: found.map(({ places, shareOfBareLoader }) =>
      goal(
        `kinds: import into ${kind.kind}, part of the bare loader, cores ${places}`,
        { atLeast: 0.95 },
        shareOfBareLoader,
        !context.quick,
      ),
    ),
  };
}

async function compare(
  context: BenchContext,
  kind: KindAtHand,
  perService: number,
  places: Places,
) {
  const instances = services * perService;
  const imported = await importByDaemon(context, kind, perService, places);
  const { inFlight, content } = imported;
  const concurrency = Math.max(1, Math.round(inFlight.p50 / content.perCall));
  context.say(`import into ${kind.kind}: bare loader, ${concurrency} at once`);
  const bare = await loadBare(kind, content, concurrency, places);
  const share = bare.seconds / imported.seconds;
  return {
    places,
    pinned: placesInWords[places],
    daemon: {
      seconds: round(imported.seconds, 2),
      instancesPerSecond: Math.round(instances / imported.seconds),
      inFlight,
      cores: round(imported.cpuMs / 1_000 / imported.seconds, 2),
      processorMsPerInstance: perInstance(instances, {
        daemon: imported.cpuMs,
        registry: imported.registryCpuMs,
      }),
      rssPeakMb: imported.rssPeakMb,
    },
    bareLoader: {
      concurrency,
      seconds: round(bare.seconds, 2),
      instancesPerSecond: Math.round(instances / bare.seconds),
      processorMsPerInstance: perInstance(instances, {
        loader: bare.cpuMs,
        registry: bare.registryCpuMs,
      }),
    },
    shareOfBareLoader: round(share, 3),
  };
}

async function importByDaemon(
  context: BenchContext,
  kind: KindAtHand,
  perService: number,
  places: Places,
) {
  await using stack = new AsyncDisposableStack();
  const site = await startRegistryAt(places, () => kind.start());
  stack.defer(() => site.close());
  const order = { cluster: 'far', services, instancesPerService: perService };
  const peer = stack.use(await startGeneratedPeer(order));
  const options = { cluster: 'near', registries: [site.address], flags: site.flags };
  const daemon = stack.use(await startMeasuredDaemon(context, { ...options, join: [peer.gossip] }));
  const { pid } = daemon.daemon;
  const others = [pid, ...(peer.pid === undefined ? [] : [peer.pid])];
  const startMsOf = { daemon: processorMs(pid), registry: childrenMs(others) };
  const inFlight: number[] = [];
  let startMs: number | undefined;
  let endMs = Number.NaN;
  let saidMs = 0;
  await daemon.until(
    ({ figures, peers }) => {
      const found = peers?.peers[0];
      const copies = found?.copies ?? 0;
      // Starts with the first write that is in flight, because finding the peer is no part of an import.
      if (startMs === undefined && ((figures?.queueInFlight ?? 0) > 0 || copies > 0)) {
        startMs = performance.now();
      }
      if (startMs === undefined) return undefined;
      inFlight.push(figures?.queueInFlight ?? 0);
      if (performance.now() - saidMs > 5_000) {
        saidMs = performance.now();
        context.say(`import into ${kind.kind}: ${copies} of ${peer.instances}`);
      }
      // The registry has all copies. The plan shows that nothing is left a moment later.
      if (copies === peer.instances && Number.isNaN(endMs)) endMs = performance.now();
      return isImported(found, peer.instances);
    },
    limitMs,
    lookMs,
  );
  const seconds = (endMs - (startMs ?? 0)) / 1_000;
  const cpuMs = processorMs(pid) - startMsOf.daemon;
  const registryCpuMs = childrenMs(others) - startMsOf.registry;
  const content = await poll(async () => {
    const found = await readLoad(kind.kind, site.url);
    // The lists of Nacos lag behind writes.
    if (found.instances === peer.instances) return found;
    throw new Error(`${kind.kind} lists ${found.instances} copies, not ${peer.instances}`);
  }, listedLimitMs);
  return {
    seconds,
    content,
    inFlight: distribution(inFlight),
    cpuMs,
    registryCpuMs,
    rssPeakMb: round(memoryMb(pid).peak),
  };
}

async function loadBare(kind: KindAtHand, content: Load, concurrency: number, places: Places) {
  await using stack = new AsyncDisposableStack();
  const site = await startRegistryAt(places, () => kind.start());
  stack.defer(() => site.close());
  const startMs = performance.now();
  const startCpu = process.cpuUsage();
  const registryStartMs = childrenMs([]);
  await load(site.url, content, concurrency);
  const seconds = (performance.now() - startMs) / 1_000;
  const { user, system } = process.cpuUsage(startCpu);
  return {
    seconds,
    cpuMs: (user + system) / 1_000,
    registryCpuMs: childrenMs([]) - registryStartMs,
  };
}
