// Benchmark: 100 applications restart at once, with 20 instances each. Measures how soon consumers of the other registry
// find exactly the new instances, and how many writes that took.

import { LoadClient, type Pair } from '../../../daemon/lab/load-client.ts';
import { makeInstance, makeService } from '../../../daemon/lab/load-content.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import { startRegistry } from '../../support/registry.ts';
import { benchRegistryKind, goal, type BenchContext } from '../bench.ts';
import { FindPoll, type WatchedService } from '../latency/find-poll.ts';
import { isImported, startMeasuredDaemon } from '../measured-daemon.ts';
import { distribution, round } from '../statistics.ts';

const applications = 100;
const instances = 20;
const rounds = { full: 5, quick: 2 };
const prefix = 'storm';
const connections = 16;
const importLimitMs = 120_000;

interface Application {
  readonly service: WatchedService;
  readonly serviceId: string;
}

/** Runs the benchmark. Takes a minute. */
export async function runStormBench(context: BenchContext): Promise<object> {
  const { signal, say } = context;
  await using stack = new AsyncDisposableStack();
  const kind = benchRegistryKind();
  const [here, there] = await Promise.all([startRegistry(kind), startRegistry(kind)]);
  stack.defer(() => here.close());
  stack.defer(() => there.close());
  const client = new LoadClient(here.url, { domain: 'default', project: 'default', connections });
  stack.defer(() => client.close());
  const all = await Promise.all(
    Array.from({ length: applications }, async (_none, number): Promise<Application> => {
      const { service } = makeService(number, prefix, false);
      return { service, serviceId: await client.createService({ service }) };
    }),
  );
  await startAll(client, all, 0);

  const beijing = stack.use(
    await startMeasuredDaemon(context, { cluster: 'beijing', registries: [here.url] }),
  );
  const join = [beijing.daemon.gossip];
  const shanghai = stack.use(
    await startMeasuredDaemon(context, { cluster: 'shanghai', registries: [there.url], join }),
  );
  const copies = applications * instances;
  await shanghai.until(
    ({ peers }) => peers?.peers.some((peer) => isImported(peer, copies)),
    importLimitMs,
  );
  const find = new FindPoll(there.url, signal);
  stack.defer(() => find.close());

  const seconds: number[] = [];
  const writes: number[] = [];
  for (let start = 1; start <= (context.quick ? rounds.quick : rounds.full); start++) {
    const sinceMs = Date.now();
    await Promise.all([stopAll(client, all, start - 1), startAll(client, all, start)]);
    const restartedMs = performance.now();
    let seenMs = restartedMs;
    for (const { service } of all) {
      seenMs = await find.seenAt(
        service,
        (found) =>
          found.length === instances &&
          found.every(({ properties }) => properties.start === String(start)),
      );
    }
    seconds.push((seenMs - restartedMs) / 1000);
    let written = 0;
    for (const { service } of all) {
      const about = { cluster: '', service: service.serviceName, instance: '', action: '' };
      const request = { ...about, limit: 1_000 };
      const { entries } = await shanghai.control.call('listActivity', request);
      written += entries.filter(({ timeMs, instance, action }) => {
        const isWrite = action === 'created' || action === 'updated' || action === 'removed';
        return timeMs >= sinceMs && instance !== '' && isWrite;
      }).length;
    }
    writes.push(written / copies);
    say(`restart ${start}: ${round(seconds.at(-1) ?? 0, 2)} s, ${written} writes`);
  }
  const secondsToLastState = distribution(seconds.map((each) => round(each, 2)));
  const writesEach = round(Math.max(...writes), 2);
  return {
    registry: kind,
    quick: context.quick,
    applications,
    instances,
    secondsToLastState,
    writesPerInstance: writes,
    goals: [
      goal(
        'storm: seconds until consumers see the last state',
        { atMost: 2 },
        secondsToLastState.worst,
      ),
      goal('storm: writes per restarted instance', { atMost: 2 }, writesEach),
    ],
  };
}

/** Does something for all instances after the given restart, at once. */
async function forAll(
  all: readonly Application[],
  start: number,
  act: (pair: Pair, number: number) => Promise<void>,
): Promise<void> {
  await Promise.all(
    all.flatMap(({ serviceId }, application) =>
      Array.from({ length: instances }, (_none, index) => {
        const instanceId = `${prefix}-${start}-${application}-${index}`;
        const number = (start * applications + application) * instances + index;
        return act({ serviceId, instanceId }, number);
      }),
    ),
  );
}

const startAll = (client: LoadClient, all: readonly Application[], start: number): Promise<void> =>
  forAll(all, start, ({ serviceId, instanceId }, number) => {
    const instance = makeInstance(instanceId, number, 30, systemRandom);
    return client.register(serviceId, { ...instance, properties: { start: String(start) } });
  });

const stopAll = (client: LoadClient, all: readonly Application[], start: number): Promise<void> =>
  forAll(all, start, (pair) => client.unregister(pair));
