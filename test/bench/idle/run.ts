// Benchmark: a daemon with nothing to do, beside an empty registry and in a pool of many sites. The limit is a bare
// Node process with as many empty worker threads and the same libraries.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as wait } from 'node:timers/promises';
import { startLoad } from '../../../daemon/lab/load.ts';
import { startRegistry } from '../../support/registry.ts';
import { benchRegistryKind, goal, type BenchContext } from '../bench.ts';
import { startMeasuredDaemon } from '../measured-daemon.ts';
import { processLoad, type ProcessLoad } from '../process-load.ts';
import { idleAmong } from './sites.ts';

const settleMs = 10_000;
const readLimitMs = 60_000;
const instancesPerService = 2;
const seconds = { full: 30, quick: 15 };

const manySites = 200;

/** Runs the benchmark. Takes three minutes, or less if quick. */
export async function runIdleBench(context: BenchContext): Promise<object> {
  const { quick, signal, say } = context;
  const window = quick ? seconds.quick : seconds.full;
  await using stack = new AsyncDisposableStack();
  const registry = await startRegistry(benchRegistryKind());
  stack.defer(() => registry.close());
  const startMs = performance.now();
  const { daemon } = stack.use(
    await startMeasuredDaemon(context, { cluster: 'beijing', registries: [registry.url] }),
  );
  const readyMs = Math.round(performance.now() - startMs);
  say(`measuring for ${window} s`);
  await wait(settleMs, undefined, { signal });
  const idle = await processLoad(daemon.pid, window, signal);
  const amongSites = await idleAmong(manySites, window, context);
  const behindRelay = await idleAmong(manySites, window, context, 'relay');
  return {
    registry: benchRegistryKind(),
    quick,
    readyMs,
    daemon: idle,
    amongSites,
    behindRelay,
    limits: {
      bareNode: await bare([], 0, signal),
      bareNodeWithWorkersAndLibraries: await bareWithLibraries(signal),
    },
    goals: [
      goal('idle: cores', { atMost: 0.005 }, idle.cores),
      goal('idle: MB resident', { atMost: 110 }, idle.rssMb),
      goal(`idle among ${manySites} sites: cores`, { atMost: 0.02 }, amongSites.cores),
      goal(`idle behind a relay of ${manySites} sites: cores`, { atMost: 0.02 }, behindRelay.cores),
    ],
  };
}

/** The threads of a daemon: gossip and SQLite. */
const workers = 2;
const libraries = ['@grpc/grpc-js', 'undici', 'better-sqlite3', 'zod', 'pino', 'commander', 'yaml'];

/** Measures a daemon with a registry of this many services, three times. */
export async function idleBeside(services: number, context: BenchContext) {
  const { signal, say } = context;
  await using stack = new AsyncDisposableStack();
  const registry = await startRegistry(benchRegistryKind());
  stack.defer(() => registry.close());
  if (services > 0) {
    const load = await startLoad(registry.url, {
      services,
      instancesPerService,
      prefix: 'idle',
    });
    stack.defer(() => load.stop());
  }
  const options = { cluster: 'beijing', registries: [registry.url] };
  const { daemon, until } = stack.use(await startMeasuredDaemon(context, options));
  const known = services * instancesPerService;
  await until(({ figures }) => figures?.nativeInstances === known, readLimitMs);
  await wait(settleMs, undefined, { signal });
  say(`idle beside ${services} services`);
  const windows: ProcessLoad[] = [];
  for (let window = 0; window < 3; window++) {
    windows.push(await processLoad(daemon.pid, 8, signal));
  }
  return windows;
}

/** Measures a bare Node process with as many empty workers and the same libraries. */
export const bareWithLibraries = (signal: AbortSignal): Promise<ProcessLoad> =>
  bare(libraries, workers, signal);

async function bare(
  packages: readonly string[],
  threads: number,
  signal: AbortSignal,
): Promise<ProcessLoad> {
  const code = [
    "import { Worker } from 'node:worker_threads';",
    ...packages.map((name) => `await import('${name}');`),
    `for (let n = 0; n < ${threads}; n++) new Worker('setInterval(() => {}, 1000)', { eval: true });`,
    "setInterval(() => {}, 1000); console.log('ready');",
  ].join('\n');
  const child = spawn(process.execPath, ['--input-type=module', '--eval', code], {
    cwd: new URL('../../../', import.meta.url),
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    await once(child.stdout, 'data');
    await wait(1_000, undefined, { signal });
    return await processLoad(child.pid ?? 0, 3, signal);
  } finally {
    child.kill('SIGKILL');
  }
}
