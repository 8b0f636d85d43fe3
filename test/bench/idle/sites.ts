// Benchmark: a daemon with nothing to do in a pool of many sites, and at the same time another one with a single peer.
// The limit of the difference is a bare program with the same heartbeats and gossip.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as wait } from 'node:timers/promises';
import { startLoad } from '../../../daemon/lab/load.ts';
import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { startRegistry } from '../../support/registry.ts';
import { benchRegistryKind, type BenchContext, type Figure } from '../bench.ts';
import { startGeneratedPeer } from '../generated-peer.ts';
import { configFile, startMeasuredDaemon } from '../measured-daemon.ts';
import { processLoad, type ProcessLoad } from '../process-load.ts';
import { round } from '../statistics.ts';

const readLimitMs = 180_000;
const instancesPerService = 2;
/** Services that have just appeared are read more often for half a minute. */
const calmMs = 35_000;

/** A daemon's start is over after a minute (`startGraceMs`). */
const plans = {
  full: { sites: 200, services: 500, settleMs: 63_000, seconds: 50 },
  quick: { sites: 60, services: 10, settleMs: 5_000, seconds: 10 },
};

/** Runs the benchmark. Takes three minutes, or less if quick. */
export async function runSitesBench(context: BenchContext): Promise<object> {
  const { quick } = context;
  return { registry: benchRegistryKind(), quick, ...(await measure(context)) };
}

async function measure(context: BenchContext) {
  const { quick, signal, say } = context;
  const { sites, services, settleMs, seconds } = quick ? plans.quick : plans.full;
  await using stack = new AsyncDisposableStack();
  const one = await startAmong(1, services, stack, context);
  const many = await startAmong(sites, services, stack, context);
  const settled = wait(settleMs, undefined, { signal }).catch(() => undefined);
  const bareOne = await startBare(1, stack, signal);
  const bareMany = await startBare(sites, stack, signal);
  await many.until(many.isInSync, readLimitMs, 2_000);
  // New streams measure their clocks for some time, however late they have connected.
  await Promise.all([settled, wait(settleMs / 2, undefined, { signal })]);
  say(`measuring for ${seconds} s`);
  const loadOf = (pid: number): Promise<ProcessLoad> => processLoad(pid, seconds, signal);
  const [withOnePeer, amongSites, bareWithOnePeer, bareAmongSites] = await Promise.all([
    loadOf(one.pid),
    loadOf(many.pid),
    loadOf(bareOne),
    loadOf(bareMany),
  ]);
  // A daemon that has lost its peers would cost less.
  for (const { until, isInSync } of [one, many]) await until(isInSync, 0);
  const percent = (cores: number): number => round(cores * 100, 3);
  const name = `idle among ${sites} sites`;
  const figure = { unit: '% of a core', measured: percent(amongSites.cores) };
  const leastCores = withOnePeer.cores + bareAmongSites.cores - bareWithOnePeer.cores;
  const figures: readonly Figure[] = [
    {
      name,
      ...figure,
      limit: { of: 'the same with one peer', value: percent(withOnePeer.cores) },
      goal: { timesLimit: 1.5 },
    },
    {
      name: `${name}, beside the least`,
      ...figure,
      limit: { of: 'one peer + what the sites cost a bare program', value: percent(leastCores) },
    },
  ];
  return { withOnePeer, amongSites, limits: { bareWithOnePeer, bareAmongSites }, figures };
}

/** Starts a daemon beside a registry with this many services, in a pool with this many other sites. */
async function startAmong(
  sites: number,
  services: number,
  stack: AsyncDisposableStack,
  context: BenchContext,
) {
  const registry = await startRegistry(benchRegistryKind());
  stack.defer(() => registry.close());
  if (services > 0) {
    const load = await startLoad(registry.url, { services, instancesPerService, prefix: 'idle' });
    stack.defer(() => load.stop());
  }
  const order = { cluster: 'site', services: 1, instancesPerService, sites };
  const peers = stack.use(await startGeneratedPeer(order));
  const options = { cluster: 'beijing', registries: [registry.url], join: [peers.gossip] };
  const { daemon, until } = stack.use(await startMeasuredDaemon(context, options));
  const isInSync = (state: State): boolean =>
    state.figures?.foreignInstances === peers.instances &&
    state.peers?.peers.filter(({ link }) => link === 'connected').length === sites;
  return { pid: daemon.pid, until, isInSync };
}

/** Starts two bare programs, of which one plays all the other sites. Returns the process id of the other one. */
async function startBare(sites: number, stack: AsyncDisposableStack, signal: AbortSignal) {
  const start = async () => {
    const child = fork(new URL('./bare-site.ts', import.meta.url), [String(sites)]);
    stack.defer(() => void child.kill('SIGKILL'));
    const patience = AbortSignal.any([signal, AbortSignal.timeout(readLimitMs)]);
    const [ports] = (await once(child, 'message', { signal: patience })) as [object];
    return { child, ports };
  };
  const [own, others] = [await start(), await start()];
  own.child.send(others.ports);
  others.child.send(own.ports);
  return own.child.pid ?? 0;
}

/** Measures a daemon beside an empty registry, in a pool with this many other sites. */
export async function idleAmong(sites: number, window: number, context: BenchContext) {
  const { signal, say } = context;
  await using stack = new AsyncDisposableStack();
  const { pid, until, isInSync } = await startAmong(sites, 0, stack, context);
  await until(isInSync, readLimitMs, 1_000);
  say(`idle among ${sites} sites`);
  await wait(calmMs, undefined, { signal });
  return await processLoad(pid, window, signal);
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
