// Imports very many copies of one peer into a lab.

import type { BenchContext } from '../bench.ts';
import { isImported, startMeasuredDaemon, type MeasuredDaemon } from '../measured-daemon.ts';
import { memoryMb, processorMs } from '../process-load.ts';
import { round } from '../statistics.ts';

export const services = 500;
export const peer = 'shanghai';
export const importLimitMs = 600_000;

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
