// Benchmark: the processor time that an idle syncer with one peer takes from its ServiceCenter. The limit is the
// release 7c3f1171 beside the same registry. All sites are measured at the same time.

import { setTimeout as wait } from 'node:timers/promises';
import { startLoad } from '../../../daemon/lab/load.ts';
import { releasedProgram, withClosedPools } from '../../support/released-program.ts';
import {
  serviceCenter2Binary,
  serviceCenter2Missing,
  type ServiceCenterSettings,
} from '../../support/servicecenter.ts';
import type { BenchContext, Figure, Step } from '../bench.ts';
import { startGeneratedPeer } from '../generated-peer.ts';
import { isImported, startMeasuredDaemon } from '../measured-daemon.ts';
import { processLoad } from '../process-load.ts';
import { round } from '../statistics.ts';
import { startServer } from './servers.ts';

const services = 500;
const instancesPerService = 2;
const readLimitMs = 60_000;
/** The registry is quiet after this time, and the start of other benchmarks is over. */
const calmMs = 35_000;
/** The applications renew their leases every 30 s, so a window has a whole number of renewals. */
const seconds = { full: 60, quick: 30 };

interface Site {
  readonly server?: ServiceCenterSettings;
  /** The daemon: this version with the way in which it must notice changes, or the release. Default: none. */
  readonly syncer?: 'polling' | 'etcd' | 'metrics' | 'released';
}

export const registryLoadStep: Step = async (context) => {
  const { signal, say, quick } = context;
  if (serviceCenter2Missing !== undefined) say(`LEFT OUT: 2.x (${serviceCenter2Missing})`);
  const second = { binary: serviceCenter2Binary };
  const sites: Readonly<Record<string, Site>> = {
    released: { syncer: 'released' },
    nobody: {},
    polling: { syncer: 'polling' },
    etcdAlone: { server: { etcdBeside: true } },
    etcd: { server: { etcdBeside: true }, syncer: 'etcd' },
    ...(serviceCenter2Missing === undefined && {
      secondAlone: { server: second },
      metrics: { server: second, syncer: 'metrics' },
    }),
  };
  await using stack = new AsyncDisposableStack();
  const pids = new Map<string, readonly number[]>();
  for (const [name, site] of Object.entries(sites)) {
    pids.set(name, await startSite(site, stack, context));
  }
  say(`measuring ${pids.size} registries`);
  await wait(calmMs, undefined, { signal });
  const window = quick ? seconds.quick : seconds.full;
  const measured = [...pids].map(async ([name, own]) => {
    const loads = await Promise.all(own.map((pid) => processLoad(pid, window, signal)));
    return [name, round(100 * loads.reduce((sum, { cores }) => sum + cores, 0), 2)] as const;
  });
  const percent = new Map(await Promise.all(measured));

  const figures = (name: string, site: string, alone: string, timesLimit: number): Figure[] => {
    const [measured, without] = [percent.get(site), percent.get(alone) ?? NaN];
    if (measured === undefined) return [];
    const shared = { name: `registry with an idle syncer, ${name}`, unit: '% of a core', measured };
    const released = { of: '7c3f1171 at 1.4.8', value: percent.get('released') ?? NaN };
    return [
      { ...shared, limit: released, goal: { timesLimit } },
      { ...shared, limit: { of: 'no syncer', value: without } },
    ];
  };
  return [
    ...figures('polled', 'polling', 'nobody', 0.5),
    ...figures('its etcd watched', 'etcd', 'etcdAlone', 0.2),
    ...figures('2.x with metrics', 'metrics', 'secondAlone', 0.2),
  ];
};

/** Returns the processes of the site's registry, once its syncer has nothing left to do. */
async function startSite(
  { server: settings, syncer }: Site,
  stack: AsyncDisposableStack,
  context: BenchContext,
): Promise<readonly number[]> {
  const { url, pids, flags } = stack.use(await startServer(settings));
  const load = await startLoad(url, { services, instancesPerService, prefix: 'idle' });
  stack.defer(() => load.stop());
  if (syncer === undefined) return pids;
  const order = { cluster: 'shanghai', services: 1, instancesPerService };
  const peer = stack.use(await startGeneratedPeer(order));
  const isReleased = syncer === 'released';
  const { until } = stack.use(
    await startMeasuredDaemon(context, {
      cluster: 'beijing',
      registries: [url],
      join: [peer.gossip],
      flags,
      ...(isReleased && { program: releasedProgram(withClosedPools) }),
    }),
  );
  await until(
    ({ figures, peers, registry }) =>
      figures?.nativeInstances === services * instancesPerService &&
      isImported(peers?.peers[0], peer.instances) &&
      (isReleased || registry?.findings['change-feed'] === syncer),
    readLimitMs,
  );
  return pids;
}
