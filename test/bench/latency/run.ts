// Benchmark: the time from a change in one registry until the other one shows it, through two daemons. The limits are
// the registry's own find for the same changes, and then the last release or a bare poller between the same registries.

import { LoadClient } from '../../../daemon/lab/load-client.ts';
import { makeService } from '../../../daemon/lab/load-content.ts';
import { startLoad } from '../../../daemon/lab/load.ts';
import { registryUnavailable, startRegistry } from '../../support/registry.ts';
import { serviceCenter2Binary, serviceCenter2Missing } from '../../support/servicecenter.ts';
import {
  benchRegistryKind,
  chosenParts,
  type BenchContext,
  type Figure,
  type Step,
} from '../bench.ts';
import { isImported, startMeasuredDaemon } from '../measured-daemon.ts';
import { release } from '../release.ts';
import { startServer } from '../registry-load/servers.ts';
import type { Distribution } from '../statistics.ts';
import { startBarePoller } from './bare-poller.ts';
import { lanes, measureChanges, prefix, wholeLife, type Changes } from './changes.ts';
import { FindPoll } from './find-poll.ts';

const instancesPerService = 2;
const importLimitMs = 400_000;
const proofLimitMs = 60_000;
const noWorse = { timesLimit: 1 };

interface Registry extends AsyncDisposable {
  readonly url: string;
  readonly flags: readonly string[];
}

/** Two registries, of which the first has the services. */
interface Sites {
  readonly here: Registry;
  readonly there: Registry;
  readonly services: number;
  readonly measure: (
    kinds: Changes['kinds'],
    services: readonly number[],
  ) => ReturnType<typeof measureChanges>;
}

/** Runs the benchmark, or its parts `few`, `watched` and `many`. Takes four minutes. */
export async function runLatencyBench(context: BenchContext): Promise<object> {
  const steps = { few: latencyStep, watched: watchedLatencyStep, many: manyServicesStep };
  const parts = chosenParts(context, Object.keys(steps));
  const all: Figure[] = [];
  for (const [name, step] of Object.entries(steps)) {
    if (parts.includes(name)) all.push(...(await step(context)));
  }
  return { registry: benchRegistryKind(), figures: all };
}

const numbers = (from: number, count: number): number[] =>
  Array.from({ length: count }, (_none, index) => from + index);

/** Registrations, changes and removals among 500 services. */
export const latencyStep: Step = async (context) => {
  const count = context.quick ? 24 : 54;
  const { here, there } = await among500(count, startPlain, context);
  const released = await among500(count, startPlain, context, release.program());
  const name = 'delay, 500 services';
  return [
    ...figures(name, there, release.name, released.there, noWorse),
    ...figures(name, there, 'the registry itself', here),
  ];
};

/** The same for daemons that watch the etcd of their registries, and for 2.x, whose metrics show changes. */
const watchedLatencyStep: Step = async (context) => {
  const ways = [
    ['its etcd watched', { etcdBeside: true }, registryUnavailable('servicecenter')],
    ['2.x with metrics', { binary: serviceCenter2Binary }, serviceCenter2Missing],
  ] as const;
  const all: Figure[] = [];
  for (const [name, settings, missing] of ways) {
    if (missing !== undefined) {
      context.say(`LEFT OUT: ${name} (${missing})`);
      continue;
    }
    const { here, there } = await among500(27, () => startServer(settings), context);
    all.push(...figures(`delay, 500 services, ${name}`, there, 'the registry itself', here));
  }
  return all;
};

/** New instances among 5,000 services. */
const manyServicesStep: Step = async (context) => {
  await using stack = new AsyncDisposableStack();
  const sites = await startSites(context.quick ? 2_000 : 5_000, startPlain, stack, context);
  // The samples are spread over all finds of a poll.
  const spread = (first: number): number[] =>
    numbers(0, 102).map((index) => first + ((index * 7) % 102) * Math.floor(sites.services / 102));
  const measure = (at: Sites, program?: string) =>
    withDaemons(at, context, program, () => at.measure(['register'], spread(0)));
  const { there } = await measure(sites);
  context.say('the bare poller');
  const client = stack.adopt(clientOf(sites.there), (each) => each.close());
  const all = numbers(0, sites.services).map(
    (number) => makeService(number, prefix, false).service,
  );
  const serviceIds = new Map<string, string>();
  for (const service of spread(1).flatMap((number) => all[number] ?? [])) {
    serviceIds.set(service.serviceName, await client.createService({ service }));
  }
  stack.use(await startBarePoller(sites.here.url, client, all, serviceIds));
  const bare = await sites.measure(['register'], spread(1));
  await stack.disposeAsync();
  await using ofRelease = new AsyncDisposableStack();
  const fresh = await startSites(sites.services, startPlain, ofRelease, context);
  const released = await measure(fresh, release.program());
  const name = `new instance, ${sites.services.toLocaleString('en')} services`;
  return [
    ...figures(name, there, 'bare poller', bare.there),
    ...figures(name, there, release.name, released.there, noWorse),
  ];
};

/** Measures the whole life of `count` instances. */
async function among500(
  count: number,
  start: () => Promise<Registry>,
  context: BenchContext,
  program?: string,
) {
  await using stack = new AsyncDisposableStack();
  const sites = await startSites(500, start, stack, context);
  return await withDaemons(sites, context, program, () =>
    sites.measure(wholeLife, numbers(0, count)),
  );
}

function figures(
  name: string,
  measured: Distribution,
  of: string,
  limit: Distribution,
  goal?: Figure['goal'],
): Figure[] {
  return (['p50', 'p99'] as const).map((rank) => ({
    name: `${name}, ${rank}`,
    unit: 'ms',
    measured: measured[rank],
    limit: { of, value: limit[rank] },
    ...(goal && { goal }),
  }));
}

async function startPlain(): Promise<Registry> {
  const registry = await startRegistry(benchRegistryKind());
  return { url: registry.url, flags: [], [Symbol.asyncDispose]: () => registry.close() };
}

function clientOf({ url }: Registry): LoadClient {
  return new LoadClient(url, { domain: 'default', project: 'default', connections: lanes });
}

async function startSites(
  services: number,
  start: () => Promise<Registry>,
  stack: AsyncDisposableStack,
  { signal, say }: BenchContext,
): Promise<Sites> {
  const [here, there] = [stack.use(await start()), stack.use(await start())];
  say(`registering ${services} services`);
  const load = await startLoad(here.url, { services, instancesPerService, prefix });
  stack.defer(() => load.stop());
  const pollOf = ({ url }: Registry): FindPoll =>
    stack.adopt(new FindPoll(url, signal), (each) => each.close());
  const client = stack.adopt(clientOf(here), (each) => each.close());
  const shared = { client, here: pollOf(here), there: pollOf(there), signal };
  return {
    here,
    there,
    services,
    measure: (kinds, numbers) => measureChanges({ ...shared, kinds, services: numbers }),
  };
}

/** Runs `work` while two daemons keep the registries in sync. `program` replaces this version. */
async function withDaemons<T>(
  { here, there, services }: Sites,
  context: BenchContext,
  program: string | undefined,
  work: () => Promise<T>,
): Promise<T> {
  const start = (cluster: string, { url, flags }: Registry, join: readonly string[]) =>
    startMeasuredDaemon(context, {
      cluster,
      registries: [url],
      flags,
      join,
      ...(program !== undefined && { program }),
    });
  await using beijing = await start('beijing', here, []);
  await using shanghai = await start('shanghai', there, [beijing.daemon.gossip]);
  const copies = services * instancesPerService;
  await shanghai.until(({ peers }) => isImported(peers?.peers[0], copies), importLimitMs, 500);
  context.say(`measuring ${program === undefined ? 'this version' : 'the release'}`);
  const result = await work();
  // Both sides must also have proven that they hold the same. Otherwise the figures mean nothing.
  await shanghai.until(({ peers }) => peers?.peers[0]?.provenEqualMs !== undefined, proofLimitMs);
  return result;
}
