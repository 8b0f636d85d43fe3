// Measures the first import of a generated peer's instances by a daemon.

import { setTimeout as wait } from 'node:timers/promises';
import type { BenchContext } from '../bench.ts';
import { startGeneratedPeer } from '../generated-peer.ts';
import { isImported, startMeasuredDaemon } from '../measured-daemon.ts';
import { memoryMb, processorMs } from '../process-load.ts';
import { round } from '../statistics.ts';

export interface ImportSize {
  readonly services: number;
  readonly instancesPerService: number;
}

/** What the status showed at one time. */
export interface Look {
  readonly atMs: number;
  readonly left: number;
  readonly inFlight: number;
  readonly etaMs: number | undefined;
}

const limitMs = 600_000;
const lookMs = 500;
/** After the last write, the daemon reads the last copies back, and compares what consumers get for each copy. */
const afterwardsMs = 3_000;

/** Rejects if the import does not end. `program` is that of another version. */
export async function measureImport(
  context: BenchContext,
  registry: { readonly url: string; readonly pid: number },
  { services, instancesPerService }: ImportSize,
  program?: string,
) {
  const instances = services * instancesPerService;
  await using peer = await startGeneratedPeer({
    cluster: 'shanghai',
    services,
    instancesPerService,
  });
  await using daemon = await startMeasuredDaemon(context, {
    cluster: 'beijing',
    registries: [registry.url],
    join: [peer.gossip],
    ...(program !== undefined && { program }),
  });
  const { pid } = daemon.daemon;
  const [startCpuMs, registryStartMs] = [processorMs(pid), processorMs(registry.pid)];
  const looks: Look[] = [];
  let lastMs = performance.now();
  /** The last look before the first write, because finding the peer is no part of an import. */
  let startMs = lastMs;
  await daemon.until(
    ({ figures, peers }) => {
      lastMs = performance.now();
      const found = peers?.peers[0];
      const inFlight = figures?.queueInFlight ?? 0;
      const copies = found?.copies ?? 0;
      if (inFlight + copies === 0 && looks.length === 0) startMs = lastMs;
      else {
        const left = instances - copies;
        const number = looks.push({ atMs: lastMs, left, inFlight, etaMs: figures?.etaMs });
        if (number % 10 === 0) context.say(`daemon: ${copies} of ${instances} copies`);
      }
      return isImported(found, instances);
    },
    limitMs,
    lookMs,
  );
  const endCpuMs = processorMs(pid);
  const registryCpuMs = processorMs(registry.pid) - registryStartMs;
  const endMs = looks.find(({ left }) => left === 0)?.atMs ?? lastMs;
  await wait(afterwardsMs, undefined, { signal: context.signal });
  return {
    instances,
    looks,
    endMs,
    seconds: (endMs - startMs) / 1000,
    cpuMs: endCpuMs - startCpuMs,
    afterwardsCpuMs: processorMs(pid) - endCpuMs,
    registryCpuMs,
    rssPeakMb: round(memoryMb(pid).peak),
  };
}
