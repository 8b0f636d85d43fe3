// Benchmark: the processor time that an idle syncer with one peer takes from its ServiceCenter. The limits are the
// last release, and the same registry without a syncer. All sites are measured at the same time.

import { setTimeout as wait } from 'node:timers/promises';
import { startLoad } from '../../../daemon/lab/load.ts';
import {
  serviceCenter2Binary,
  serviceCenter2Missing,
  type ServiceCenterSettings,
} from '../../support/servicecenter.ts';
import type { BenchContext, Figure, Step } from '../bench.ts';
import { startGeneratedPeer } from '../generated-peer.ts';
import { isImported, startMeasuredDaemon } from '../measured-daemon.ts';
import { processLoad } from '../process-load.ts';
import { release } from '../release.ts';
import { round } from '../statistics.ts';
import { startServer } from './servers.ts';

const services = 500;
const instancesPerService = 2;
const readLimitMs = 120_000;
/** The registry is quiet after this time. */
const calmMs = 30_000;
/** The applications renew their leases every 30 s, so every window has as many renewals. */
const windowSeconds = 30;

interface Site {
  readonly name: string;
  readonly server?: ServiceCenterSettings;
  /** How this version must notice changes there. Without it, the release runs. */
  readonly feed?: 'polling' | 'etcd' | 'metrics';
  /** The goal, as a multiple of the load of the release, which polls. */
  readonly timesRelease?: number;
}

const sites: readonly Site[] = [
  { name: release.name },
  { name: 'polled', feed: 'polling', timesRelease: 1.1 },
  { name: 'its etcd watched', server: { etcdBeside: true }, feed: 'etcd', timesRelease: 0.5 },
  {
    name: '2.x with metrics',
    server: { binary: serviceCenter2Binary },
    feed: 'metrics',
    timesRelease: 0.5,
  },
];

export const registryLoadStep: Step = async (context) => {
  const { signal, say } = context;
  if (serviceCenter2Missing !== undefined) say(`LEFT OUT: 2.x (${serviceCenter2Missing})`);
  const chosen = sites.filter(
    ({ feed }) => feed !== 'metrics' || serviceCenter2Missing === undefined,
  );
  await using registries = new AsyncDisposableStack();
  await using syncers = new AsyncDisposableStack();
  const starting = chosen.map((site) => startSite(site, registries, syncers, context));
  // Whatever has started must be on a stack before an error ends it.
  await Promise.allSettled(starting);
  const pids = await Promise.all(starting);
  const measure = (): Promise<number[]> =>
    Promise.all(
      pids.map(async (own) => {
        const loads = await Promise.all(own.map((pid) => processLoad(pid, windowSeconds, signal)));
        return round(100 * loads.reduce((sum, { cores }) => sum + cores, 0), 2);
      }),
    );
  await wait(calmMs, undefined, { signal });
  say('measuring with the syncers, then without');
  const withSyncer = await measure();
  await syncers.disposeAsync();
  const without = await measure();
  // An idle etcd or 2.x takes several times as much as 1.4.8, whether a syncer reads it or not.
  const added = withSyncer.map((percent, index) => round(percent - (without[index] ?? NaN), 2));
  const released = { of: `${release.name} at 1.4.8`, value: added[0] ?? NaN };
  const unit = '% of a core';
  return chosen.flatMap(({ name, timesRelease: timesLimit }, index): Figure[] => {
    const inAll = {
      name: `registry in all, ${name}`,
      unit,
      measured: withSyncer[index] ?? NaN,
      limit: { of: 'no syncer', value: without[index] ?? NaN },
    };
    if (timesLimit === undefined) return [inAll];
    const measured = added[index] ?? NaN;
    return [
      {
        name: `load on the registry, ${name}`,
        unit,
        measured,
        limit: released,
        goal: { timesLimit },
      },
      inAll,
    ];
  });
};

/** Returns the processes of the site's registry, once its syncer has nothing left to do. */
async function startSite(
  { server, feed }: Site,
  registries: AsyncDisposableStack,
  syncers: AsyncDisposableStack,
  context: BenchContext,
): Promise<readonly number[]> {
  const { url, pids, flags } = registries.use(await startServer(server));
  const load = await startLoad(url, { services, instancesPerService, prefix: 'idle' });
  registries.defer(() => load.stop());
  const order = { cluster: 'shanghai', services: 1, instancesPerService };
  const peer = syncers.use(await startGeneratedPeer(order));
  const { until } = syncers.use(
    await startMeasuredDaemon(context, {
      cluster: 'beijing',
      registries: [url],
      join: [peer.gossip],
      flags,
      ...(feed === undefined && { program: release.program() }),
    }),
  );
  await until(
    ({ figures, peers, registry }) =>
      figures?.nativeInstances === services * instancesPerService &&
      isImported(peers?.peers[0], peer.instances) &&
      (feed === undefined || registry?.findings['change-feed'] === feed),
    readLimitMs,
    500,
  );
  return pids;
}
