// The first import of a new daemon. The limit is a bare loader that writes the same copies to another server.

import { eachLimited } from '../../../daemon/registry/each-limited.ts';
import { poll } from '../../support/poll.ts';
import type { BenchContext } from '../bench.ts';
import { startGeneratedPeer } from '../generated-peer.ts';
import { perInstance, processorMs } from '../process-load.ts';
import { round } from '../statistics.ts';
import { concurrency, importingSite, type Load, type Registry } from './registry.ts';
import { startSite } from './site.ts';

const instancesPerService = 20;
const limitMs = 120_000;
/** A status costs the daemon as much as ten copies, so it is asked for less often once the import has begun. */
const lookMs = { before: 25, during: 150 };

/** The two registries must have had the same amount of work, because a JVM gets faster with it. */
export async function measureImport(
  context: BenchContext,
  [ofDaemon, ofLoader]: readonly [Registry, Registry],
  copies: number,
) {
  const daemon = await importByDaemon(context, ofDaemon, copies);
  const load = await poll(async () => {
    const found = await ofDaemon.readCopies();
    // Lists may lag behind writes.
    if (found.instances === copies) return found;
    throw new Error(`the registry lists ${found.instances} copies, not ${copies}`);
  }, limitMs);
  return { copies, daemon, bareLoader: await loadBare(ofLoader, load) };
}

async function importByDaemon(context: BenchContext, registry: Registry, copies: number) {
  const services = copies / instancesPerService;
  await using peer = await startGeneratedPeer({ cluster: 'far', services, instancesPerService });
  await using site = await startSite(context, importingSite, registry, peer.gossip);
  const start = () => stopwatch(copies, site.daemon.pid, registry);
  let stop = start();
  await site.until(
    ({ figures, peers }) => {
      const hasBegun = (peers?.peers[0]?.copies ?? 0) + (figures?.queueInFlight ?? 0) > 0;
      // Finding the peer and reading the registry are no part of an import.
      if (!hasBegun) stop = start();
      return hasBegun;
    },
    limitMs,
    lookMs.before,
  );
  await site.until(({ peers }) => peers?.peers[0]?.copies === copies, limitMs, lookMs.during);
  return stop();
}

async function loadBare(registry: Registry, { stages, instances }: Load<unknown>) {
  const stop = stopwatch(instances, process.pid, registry);
  for (const calls of stages) {
    await eachLimited(calls, concurrency, async (call) => {
      await registry.send(call);
    });
  }
  return stop();
}

/** Returns a function that returns the time since this call, and the processor time of writer and registry. */
function stopwatch(copies: number, writer: number, { pids }: Registry) {
  const now = () => ({
    wallMs: performance.now(),
    writerMs: processorMs(writer),
    registryMs: pids.reduce((sum, pid) => sum + processorMs(pid), 0),
  });
  const start = now();
  return () => {
    const end = now();
    return {
      seconds: round((end.wallMs - start.wallMs) / 1_000, 2),
      processorMsPerCopy: perInstance(copies, {
        writer: end.writerMs - start.writerMs,
        registry: end.registryMs - start.registryMs,
      }),
    };
  };
}
