// Benchmark: what a daemon writes to the disk in a day, idle and while instances are replaced, beside the last release.

import { randomUUID } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import { LoadClient, type Pair } from '../../../daemon/lab/load-client.ts';
import { makeInstance, makeService } from '../../../daemon/lab/load-content.ts';
import { randomInt, seededRandom } from '../../../daemon/support/random.ts';
import { startRegistry } from '../../support/registry.ts';
import { benchRegistryKind, chosenParts, type BenchContext, type Figure } from '../bench.ts';
import { isImported, program, startMeasuredDaemon } from '../measured-daemon.ts';
import { diskKb } from '../process-load.ts';
import { release } from '../release.ts';
import { round } from '../statistics.ts';
import { measureStoreDays } from './store-days.ts';

const services = 100;
const instances = 500;
const dayMs = 86_400_000;
const loads = [
  { name: 'idle', perSecond: 0, atMost: 20 },
  { name: 'two instances replaced a second', perSecond: 2, atMost: 500 },
];

export async function runDiskBench(context: BenchContext): Promise<object> {
  const parts = chosenParts(context, ['daemons', 'store']);
  const figures = parts.includes('daemons') ? await measureDaemons(context) : [];
  const goals = parts.includes('store') ? await measureStoreDays(context) : [];
  return { registry: benchRegistryKind(), figures, goals };
}

async function measureDaemons(context: BenchContext): Promise<readonly Figure[]> {
  const { quick, signal, say } = context;
  // Multiples of the five minutes in which an idle daemon writes once.
  const durationMs = quick ? 300_000 : 1_200_000;
  const released = release.program();
  await using stack = new AsyncDisposableStack();
  const runs = [];
  for (const load of loads) {
    const origin = await startOrigin(stack);
    const ours = await startPair(program, origin.url, stack, context);
    const old = await startPair(released, origin.url, stack, context);
    runs.push({ ...load, origin, ours, old });
  }
  say(`waiting for a minute, then measuring for ${durationMs / 60_000} min`);
  await wait(60_000, undefined, { signal });
  const figures = runs.map(async ({ name, perSecond, atMost, origin, ours, old }) => {
    const meters = (['exporting', 'importing'] as const).map((site) => ({
      site,
      ourBytes: ours[site](),
      oldBytes: old[site](),
    }));
    const startMs = performance.now();
    const until = (ms: number) =>
      wait(Math.max(0, startMs + ms - performance.now()), 0, { signal });
    for (let done = 0; done < (perSecond * durationMs) / 1_000; done += 1) {
      await until((done * 1_000) / perSecond);
      await origin.replaceOne();
    }
    await until(durationMs);
    const perDay = (bytes: number): number => round((bytes / 1e6) * (dayMs / durationMs));
    return meters.map(({ site, ourBytes, oldBytes }) => ({
      name: `${name}: the ${site} site`,
      unit: 'MB a day',
      measured: perDay(ours[site]() - ourBytes),
      limit: { of: release.name, value: perDay(old[site]() - oldBytes) },
      goal: { atMost },
    }));
  });
  return (await Promise.all(figures)).flat();
}

/** Starts a registry with instances. Their ids are random, which scatters their rows as in a real site. */
async function startOrigin(stack: AsyncDisposableStack) {
  const { url } = stack.adopt(await startRegistry(benchRegistryKind()), (one) => one.close());
  const client = new LoadClient(url, { domain: 'default', project: 'default', connections: 1 });
  stack.defer(() => client.close());
  const random = seededRandom(1);
  const running: Pair[] = [];
  let count = 0;
  const register = async (serviceId: string): Promise<void> => {
    const instanceId = randomUUID().replaceAll('-', '');
    await client.register(serviceId, makeInstance(instanceId, (count += 1), 3_600, random));
    running.push({ serviceId, instanceId });
  };
  for (let number = 0; number < services; number += 1) {
    const { service } = makeService(number, 'disk', false);
    const serviceId = await client.createService({ service });
    for (let each = 0; each < instances / services; each += 1) await register(serviceId);
  }
  const replaceOne = async (): Promise<void> => {
    for (const old of running.splice(randomInt(random, instances), 1)) {
      await register(old.serviceId);
      await client.unregister(old);
    }
  };
  return { url, replaceOne };
}

/** Starts two sites. Returns for each a function that tells how many bytes it has written. */
async function startPair(
  version: string,
  originUrl: string,
  stack: AsyncDisposableStack,
  context: BenchContext,
) {
  const { url } = stack.adopt(await startRegistry(benchRegistryKind()), (one) => one.close());
  const start = async (cluster: string, registry: string, join: readonly string[]) =>
    stack.use(
      await startMeasuredDaemon(context, {
        cluster,
        registries: [registry],
        program: version,
        join,
      }),
    );
  const exporting = await start('beijing', originUrl, []);
  const importing = await start('shanghai', url, [exporting.daemon.gossip]);
  await importing.until(({ peers }) => isImported(peers?.peers[0], instances), 180_000, 500);
  // The log goes to a pipe here. In a file, each line may cost a page.
  const meterOf =
    ({ daemon }: typeof exporting) =>
    () =>
      diskKb(daemon.pid) * 1024 + daemon.log.length * 4096;
  return { exporting: meterOf(exporting), importing: meterOf(importing) };
}
