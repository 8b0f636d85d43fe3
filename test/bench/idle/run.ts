// Benchmark: a daemon with nothing to do, beside an empty registry and in a pool of many sites. The limit is a bare
// Node process with as many empty worker threads and the same libraries.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as wait } from 'node:timers/promises';
import { startLoad } from '../../../daemon/lab/load.ts';
import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { startRegistry } from '../../support/registry.ts';
import { benchRegistryKind, goal, type BenchContext } from '../bench.ts';
import { startGeneratedPeer } from '../generated-peer.ts';
import { configFile, startMeasuredDaemon, type MeasuredDaemon } from '../measured-daemon.ts';
import { processLoad, type ProcessLoad } from '../process-load.ts';

const settleMs = 10_000;
const readLimitMs = 60_000;
const instancesPerService = 2;
const seconds = { full: 30, quick: 15 };

const manySites = 200;
/** Services that have just appeared are read more often for half a minute. */
const calmMs = 35_000;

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

/**
 * Measures a daemon in a pool with this many other sites, which have one service with two instances each. With a relay,
 * another daemon of that name passes on everything.
 */
export async function idleAmong(
  sites: number,
  window: number,
  context: BenchContext,
  relay?: string,
): Promise<ProcessLoad> {
  const { signal, say } = context;
  await using stack = new AsyncDisposableStack();
  const registry = await startRegistry(benchRegistryKind());
  stack.defer(() => registry.close());
  const through = relay === undefined ? [] : [relay];
  const order = { cluster: 'site', services: 1, instancesPerService, sites, through };
  const peers = stack.use(await startGeneratedPeer(order));
  const env = relay === undefined ? {} : { SYNCER_PEERS_THROUGH: relay };
  const startOne = async (cluster: string, url: string): Promise<MeasuredDaemon> => {
    const options = { cluster, registries: [url], join: [peers.gossip], env };
    const started = stack.use(await startMeasuredDaemon(context, options));
    const hasAll = ({ figures }: State): boolean => figures?.foreignInstances === peers.instances;
    await started.until(hasAll, readLimitMs);
    return started;
  };
  if (relay !== undefined) {
    const second = await startRegistry(benchRegistryKind());
    stack.defer(() => second.close());
    await startOne(relay, second.url);
  }
  const { daemon } = await startOne('beijing', registry.url);
  say(`idle among ${sites} sites`);
  await wait(calmMs, undefined, { signal });
  return await processLoad(daemon.pid, window, signal);
}

/** Measures a daemon with a stream from and to each of this many sites, without a pool. */
export async function idleFollowing(sites: number, window: number, context: BenchContext) {
  const { signal, say } = context;
  await using stack = new AsyncDisposableStack();
  const registry = await startRegistry(benchRegistryKind());
  stack.defer(() => registry.close());
  const order = { cluster: 'site', services: 1, instancesPerService, sites, pushedBy: 'beijing' };
  const peers = stack.use(await startGeneratedPeer(order));
  const config = stack.use(await configFile({ peers: { static: peers.sites } }));
  const startMs = performance.now();
  const options = {
    cluster: 'beijing',
    registries: [registry.url],
    flags: ['--config', config.path],
  };
  const { daemon, until } = stack.use(await startMeasuredDaemon(context, options));
  await until(({ figures }) => figures?.foreignInstances === peers.instances, readLimitMs, 1_000);
  const secondsUntilAllCopied = Math.round((performance.now() - startMs) / 1_000);
  say(`idle, following ${sites} sites`);
  await wait(calmMs, undefined, { signal });
  return { secondsUntilAllCopied, ...(await processLoad(daemon.pid, window, signal)) };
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
