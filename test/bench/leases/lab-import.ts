// Imports very many copies of one peer into a lab. The limit in the same run is a bare loader that sends the same bodies
// to a new lab.

import type { BenchContext } from '../bench.ts';
import { startGeneratedPeer } from '../generated-peer.ts';
import { loadBodies, readBodies } from '../import/bare-loader.ts';
import { isImported, startMeasuredDaemon, type MeasuredDaemon } from '../measured-daemon.ts';
import { memoryMb, processorMs } from '../process-load.ts';
import { round } from '../statistics.ts';
import { startCountingLab } from './counting-lab.ts';

export const services = 500;
export const peer = 'shanghai';
export const importLimitMs = 600_000;
/** The loader sends about this many instances at most, to save time. Its time for all is calculated from that. */
const mostLoaded = 30_000;
const loaderConcurrency = 16;

/** Measures the import of this many copies, and then the loader. */
export async function importMany(context: BenchContext, copies: number) {
  const { imported, bodies } = await importByDaemon(context, copies);
  await using lab = await startCountingLab();
  context.say(`bare loader: ${bodies.instances.length} instances`);
  const startMs = performance.now();
  await loadBodies(lab.url, bodies, loaderConcurrency, context.signal);
  const eachMs = (performance.now() - startMs) / bodies.instances.length;
  return { ...imported, bareLoaderSeconds: round((eachMs * copies) / 1000) };
}

async function importByDaemon(context: BenchContext, copies: number) {
  const instancesPerService = copies / services;
  await using generated = await startGeneratedPeer({
    cluster: peer,
    services,
    instancesPerService,
  });
  await using lab = await startCountingLab();
  await using daemon = await importing(context, lab.url, generated.gossip, []);
  const imported = await imports(context, daemon, copies, `${copies} copies`);
  return {
    imported,
    bodies: await readBodies(lab.url, Math.ceil(mostLoaded / instancesPerService)),
  };
}

/** Starts a daemon that imports from the peer at `gossip`. */
export function importing(
  context: BenchContext,
  url: string,
  gossip: string,
  flags: readonly string[],
  dataDir?: string,
): Promise<MeasuredDaemon> {
  return startMeasuredDaemon(context, {
    cluster: 'beijing',
    registries: [url],
    join: [gossip],
    flags,
    ...(dataDir === undefined ? {} : { dataDir }),
  });
}

/** Waits for the first import. Returns its speed, its memory, and how long it blocked the event loop. */
export async function imports(
  { say }: BenchContext,
  daemon: MeasuredDaemon,
  copies: number,
  what: string,
) {
  const startMs = performance.now();
  const startCpuMs = processorMs(daemon.daemon.pid);
  const stopWatching = daemon.watchAnswers();
  await daemon.until(
    ({ peers, figures }) => {
      const found = peers?.peers.find(({ cluster }) => cluster === peer);
      say(`${what}: ${found?.copies ?? 0} of ${copies} copies, ETA ${eta(figures?.etaMs)}`);
      return isImported(found, copies);
    },
    importLimitMs,
    2_000,
  );
  const seconds = (performance.now() - startMs) / 1000;
  return {
    seconds: round(seconds),
    perSecond: Math.round(copies / seconds),
    cores: round((processorMs(daemon.daemon.pid) - startCpuMs) / 1000 / seconds, 2),
    rssPeakMb: round(memoryMb(daemon.daemon.pid).peak),
    millisecondsToAnswer: await stopWatching(),
  };
}

function eta(ms: number | undefined): string {
  return ms === undefined ? 'unknown' : `${Math.round(ms / 1000)} s`;
}
