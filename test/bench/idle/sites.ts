// Benchmark: a daemon with nothing to do in a pool of many sites.

import { setTimeout as wait } from 'node:timers/promises';
import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { startRegistry } from '../../support/registry.ts';
import { benchRegistryKind, type BenchContext } from '../bench.ts';
import { startGeneratedPeer } from '../generated-peer.ts';
import { configFile, startMeasuredDaemon, type MeasuredDaemon } from '../measured-daemon.ts';
import { processLoad, type ProcessLoad } from '../process-load.ts';

const readLimitMs = 60_000;
const instancesPerService = 2;
/** Services that have just appeared are read more often for half a minute. */
const calmMs = 35_000;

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
