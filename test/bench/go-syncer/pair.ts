// Two ServiceCenters with a syncer each. The work and the measurements are the same for both programs.

import { setTimeout as wait } from 'node:timers/promises';
import { LoadClient } from '../../../daemon/lab/load-client.ts';
import { makeInstance, makeService } from '../../../daemon/lab/load-content.ts';
import { startLoad } from '../../../daemon/lab/load.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import { startRegistry } from '../../support/registry.ts';
import { processLoad } from '../process-load.ts';
import { Observer } from './observer.ts';

/** The default interval in which a Go syncer reads its registry and tells its peers. */
export const tickMs = 30_000;
export const instancesPerService = 2;
/** Two ticks, and time for the work of one. */
const patienceMs = 2 * tickMs + 10_000;
const prefix = 'bench';

export type StartSyncer = (
  cluster: string,
  registry: string,
  join?: string,
) => Promise<AsyncDisposable & { readonly pid: number; readonly gossip: string }>;

export type Pair = Awaited<ReturnType<typeof startPair>>;

/** Starts both registries, and fills the first. `stack` ends everything that the pair starts. */
export async function startPair(
  start: StartSyncer,
  services: number,
  stack: AsyncDisposableStack,
  signal: AbortSignal,
) {
  const startOne = async () =>
    stack.adopt(await startRegistry('servicecenter'), (registry) => registry.close());
  const [here, there] = [await startOne(), await startOne()];
  // A Go syncer sends each service with the schemas of all services that use the same ids, and receives 4 MiB at most.
  const load = await startLoad(here.url, {
    services,
    instancesPerService,
    prefix,
    ownSchemaIds: true,
  });
  stack.defer(() => load.stop());
  const client = new LoadClient(here.url, {
    domain: 'default',
    project: 'default',
    connections: 4,
  });
  stack.defer(() => client.close());
  const [source, target] = [new Observer(here.url, signal), new Observer(there.url, signal)];
  const syncers: number[] = [];

  return {
    /**
     * Starts both syncers. `ms` is the time from the start of the exporting one until all copies exist, or NaN. That
     * one starts last, because a Go syncer announces its data at its start, and then only at its next tick.
     */
    async firstImport() {
      const importer = stack.use(await start('shanghai', there.url));
      const hasAll = async () => (await target.count()) >= services * instancesPerService;
      const startMs = performance.now();
      const [exporter, ms] = await Promise.all([
        start('beijing', here.url, importer.gossip).then((syncer) => stack.use(syncer)),
        target.msUntil(hasAll, 100, patienceMs),
      ]);
      syncers.push(importer.pid, exporter.pid);
      return { startMs, ms };
    },

    /** Returns the means of both sites while nothing changes. */
    async idle(seconds: number) {
      const loadsOf = (pids: readonly number[]) =>
        Promise.all(pids.map((pid) => processLoad(pid, seconds, signal)));
      const [registries, own] = await Promise.all([
        loadsOf([here.pid, there.pid]),
        loadsOf(syncers),
      ]);
      return {
        registryPercent: mean(registries.map(({ cores }) => cores * 100)),
        syncerPercent: mean(own.map(({ cores }) => cores * 100)),
        rssMb: mean(own.map(({ rssMb }) => rssMb)),
      };
    },

    /**
     * Registers `count` instances, each in another service and at a random time in its part of one tick. Returns the
     * milliseconds until a find at the other site returns each, or NaN.
     */
    delays: (count: number): Promise<number[]> =>
      Promise.all(
        Array.from({ length: count }, async (_none, number) => {
          await wait(((number + Math.random()) * tickMs) / count, undefined, { signal });
          const { service } = makeService(number, prefix, false);
          const serviceId = await client.createService({ service });
          const hostName = `new-${number}`;
          const instance = { ...makeInstance(hostName, number, 30, systemRandom), hostName };
          const [ms] = await Promise.all([
            target.msUntil(() => target.finds(service, hostName), 10, patienceMs),
            client.register(serviceId, instance),
          ]);
          return ms;
        }),
      ),

    /** Returns how many instances have no copy. */
    async missing(): Promise<number> {
      const [originals, copies] = [await source.hosts(), await target.hosts()];
      return [...originals].filter((host) => !copies.has(host)).length;
    },
  };
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
