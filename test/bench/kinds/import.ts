// Benchmark: the first import of a new daemon, from when it is ready. The last release and a bare loader write the same copies.

import { setTimeout as wait } from 'node:timers/promises';
import { eachLimited } from '../../../daemon/registry/each-limited.ts';
import { poll } from '../../support/poll.ts';
import { chosenParts, type Bench, type BenchContext, type Figure } from '../bench.ts';
import { startGeneratedPeer } from '../generated-peer.ts';
import type { MeasuredDaemon } from '../measured-daemon.ts';
import { perInstance, processorMs } from '../process-load.ts';
import { release } from '../release.ts';
import { round } from '../statistics.ts';
import { kinds, type Kind } from './kinds.ts';
import {
  concurrency,
  fill,
  importingSite,
  serviceNames,
  type Load,
  type Registry,
} from './registry.ts';
import { startSite } from './site.ts';

const instancesPerService = 20;
const limitMs = 600_000;
/** The pauses between two requests for the status. */
const lookMs = { min: 50, max: 500 };
const sizes = ['3000', '30000'];
/** Registered at each server before, which warms a JVM. */
const nativeServices = 500;

/** Parts select kinds and sizes: `imports:consul:3000`. */
export const runImportsBench: Bench = async (context) => {
  const parts = chosenParts(context, [...Object.keys(kinds), ...sizes]);
  const isChosen = (part: string, among: readonly string[]): boolean =>
    parts.includes(part) || !among.some((each) => parts.includes(each));
  const counts = context.quick ? [200] : sizes.filter((size) => isChosen(size, sizes)).map(Number);
  const results: object[] = [];
  const figures: Figure[] = [];
  const leftOut: string[] = [];
  const failures: string[] = [];
  for (const [kind, { start, missing }] of Object.entries(kinds)) {
    if (!isChosen(kind, Object.keys(kinds))) continue;
    if (missing !== undefined) {
      leftOut.push(`${kind}: ${missing}`);
      continue;
    }
    for (const copies of counts) {
      const name = `import of ${copies.toLocaleString('en')} into ${kind}`;
      context.say(name);
      try {
        const result = await measureImport(context, start, copies);
        const measured = result.daemon.seconds;
        const released = { of: release.name, value: result.release.seconds };
        const limit = { of: 'bare loader', value: result.bareLoader.seconds };
        const goal = { atMost: 2 * limit.value + 1 };
        context.say(
          `${measured} s, ${released.of} ${released.value} s, bare loader ${limit.value} s`,
        );
        results.push({ kind, ...result });
        figures.push(
          { name, unit: 's', measured, limit, goal },
          { name, unit: 's', measured, limit: released, goal: { timesLimit: 1.1 } },
        );
      } catch (error) {
        context.signal.throwIfAborted();
        context.say(String(error));
        failures.push(`${name}: ${String(error)}`);
      }
    }
  }
  return { registry: 'several kinds', results, figures, leftOut, failures };
};

async function measureImport(context: BenchContext, start: Kind['start'], copies: number) {
  const program = release.program();
  const released = await atNewServer(start, (at) => importByDaemon(context, at, copies, program));
  const { daemon, load } = await atNewServer(start, async (at) => ({
    daemon: await importByDaemon(context, at, copies),
    load: await readCopies(at, copies),
  }));
  const bareLoader = await atNewServer(start, (at) => loadBare(at, load));
  return { copies, daemon, release: released, bareLoader };
}

/** Each writer gets a server of the same age and with the same work behind it, because a JVM gets faster with both. */
async function atNewServer<T>(start: Kind['start'], work: (registry: Registry) => Promise<T>) {
  await using registry = await start();
  await fill(registry, serviceNames(nativeServices));
  return await work(registry);
}

function readCopies(registry: Registry, copies: number): Promise<Load<unknown>> {
  return poll(async () => {
    const found = await registry.readCopies();
    // Lists may lag behind writes.
    if (found.instances === copies) return found;
    throw new Error(`the registry lists ${found.instances} copies, not ${copies}`);
  }, limitMs);
}

async function importByDaemon(
  context: BenchContext,
  registry: Registry,
  copies: number,
  program?: string,
) {
  const services = copies / instancesPerService;
  await using peer = await startGeneratedPeer({ cluster: 'far', services, instancesPerService });
  await using site = await startSite(context, importingSite, registry, peer.gossip, program);
  const stop = stopwatch(copies, site.daemon.pid, registry);
  await untilWritten(site, copies, context.signal);
  // By the log, because a busy daemon answers its first request much later.
  const loggedMs = (text: string) => Number(site.daemon.log.find(({ msg }) => msg === text)?.time);
  const secondsUntil = (ms: number) => round(Math.max(0, ms - loggedMs('ready')) / 1_000, 2);
  return {
    ...stop(),
    seconds: secondsUntil(Date.now()),
    // Nothing is written before the registry has been read.
    firstReadSeconds: secondsUntil(loggedMs('registry answering')),
  };
}

/** A status costs the daemon as much as ten copies, so each pause is half of the time that seems to be left. */
async function untilWritten(
  site: MeasuredDaemon,
  copies: number,
  signal: AbortSignal,
): Promise<void> {
  const endMs = performance.now() + limitMs;
  let [written, pauseMs] = [0, lookMs.max];
  while (written !== copies) {
    if (performance.now() > endMs) throw new Error(`only ${written} copies after ${limitMs} ms`);
    await wait(pauseMs, undefined, { signal });
    const before = written;
    written = (await site.state()).peers?.peers[0]?.copies ?? 0;
    const leftMs = (pauseMs * (copies - written)) / Math.max(1, written - before);
    pauseMs = Math.min(lookMs.max, 2 * pauseMs, Math.max(lookMs.min, leftMs / 2));
  }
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
