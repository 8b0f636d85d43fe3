// Benchmark: the time from a change in one registry until the other one shows it, through two daemons. The limit, for
// the same changes in the same run, is the time until the registry's own find shows them.

import { setTimeout as wait } from 'node:timers/promises';
import { LoadClient } from '../../../daemon/lab/load-client.ts';
import { makeInstance, makeService } from '../../../daemon/lab/load-content.ts';
import { startLoad } from '../../../daemon/lab/load.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import { startRegistry } from '../../support/registry.ts';
import { benchRegistryKind, goal, type BenchContext } from '../bench.ts';
import { isImported, startMeasuredDaemon } from '../measured-daemon.ts';
import { processLoad } from '../process-load.ts';
import { distribution, round, thirds } from '../statistics.ts';
import { startFollowed } from './followed-etcd.ts';
import { FindPoll, type SeenInstance, type WatchedService } from './find-poll.ts';

interface Size {
  readonly services: number;
  /** The daemons follow the etcd of their registries. */
  readonly etcd?: boolean;
  readonly goalMs: { readonly p50: number; readonly p99: number };
}

const sizes: readonly Size[] = [
  { services: 500, goalMs: { p50: 60, p99: 150 } },
  { services: 5_000, goalMs: { p50: 100, p99: 300 } },
];
const instancesPerService = 2;
/** Parallel changes, each in another service. */
const lanes = 3;
const rounds = { full: 40, quick: 12 };
/** The pause between two changes of a lane is random, so that changes do not fall in step with polls. */
const longestPauseMs = 400;
/** An instance is not changed again for this long, as in a quiet hour. */
const apartMs = 1_200;
const rowsOfChanges = 12;
const importLimitMs = 400_000;
const proofLimitMs = 60_000;
const prefix = 'bench';
/** Keeps samples from having the endpoint of another instance, which would be a conflict. */
const addressOffset = 1_000_000;

const kinds = ['register', 'status', 'properties', 'removal'] as const;
type Kind = (typeof kinds)[number];

/** Runs the benchmark. Takes about three minutes, half a minute if quick (without the 5,000 services). */
export async function runLatencyBench(context: BenchContext): Promise<object> {
  const runs = [];
  for (const size of context.quick ? sizes.slice(0, 1) : sizes) {
    runs.push(await measure(size, context));
  }
  return {
    registry: benchRegistryKind(),
    method:
      'write sent at one registry → a find at the other answers with it; a find with the last ' +
      'revision every 10 ms, which is 304 without a body while nothing has changed',
    quick: context.quick,
    runs,
    goals: runs.flatMap(({ goals }) => goals),
  };
}

/** Measures changes between two registries with this many services. */
export async function measure({ services, goalMs, etcd }: Size, context: BenchContext) {
  const { signal, say } = context;
  const kind = benchRegistryKind();
  await using stack = new AsyncDisposableStack();
  const start = etcd === true ? startFollowed : () => startRegistry(kind);
  const [here, there] = await Promise.all([start(), start()]);
  stack.defer(() => here.close());
  stack.defer(() => there.close());
  const flagsOf = (registry: object) => ('flags' in registry ? (registry.flags as string[]) : []);
  say(`${services} services: registering them`);
  const load = await startLoad(here.url, { services, instancesPerService, prefix });
  stack.defer(() => load.stop());
  signal.throwIfAborted();

  const beijing = stack.use(
    await startMeasuredDaemon(context, {
      cluster: 'beijing',
      registries: [here.url],
      flags: flagsOf(here),
    }),
  );
  const shanghai = stack.use(
    await startMeasuredDaemon(context, {
      cluster: 'shanghai',
      registries: [there.url],
      flags: flagsOf(there),
      join: [beijing.daemon.gossip],
    }),
  );
  const expected = services * instancesPerService;
  const startMs = performance.now();
  await shanghai.until(
    ({ peers }) => {
      const peer = peers?.peers.find(({ cluster }) => cluster === 'beijing');
      say(`${services} services: ${peer?.copies ?? 0} of ${expected} copies`);
      return isImported(peer, expected);
    },
    importLimitMs,
    1_000,
  );
  const importSeconds = round((performance.now() - startMs) / 1000);

  const finds = { here: new FindPoll(here.url, signal), there: new FindPoll(there.url, signal) };
  stack.defer(() => finds.here.close());
  stack.defer(() => finds.there.close());
  const client = new LoadClient(here.url, {
    domain: 'default',
    project: 'default',
    connections: lanes,
  });
  stack.defer(() => client.close());

  const count = context.quick ? rounds.quick : rounds.full;
  say(`${services} services: ${count * lanes * kinds.length} changes`);
  const ours = new Map<Kind, number[]>(kinds.map((each) => [each, []]));
  const own = new Map<Kind, number[]>(kinds.map((each) => [each, []]));
  const changedMs = new Map<string, number>();
  const measured = new AbortController();
  const costs = Promise.all(
    [beijing, shanghai].map(({ daemon }) => costUntil(daemon.pid, measured.signal)),
  );
  try {
    await Promise.all(
      Array.from({ length: lanes }, async (_none, lane) => {
        // Each sample is in another service, so its registration is the first change there for a long time.
        const samples = await Promise.all(
          Array.from({ length: count }, async (_nothing, of) => {
            const { service } = makeService((lane + of * lanes) % services, prefix, false);
            const serviceId = await client.createService({ service });
            return sampleOf(lane, of, service, serviceId);
          }),
        );
        // Four instances at a time, each at another stage of its life.
        for (let number = 0; number < count + kinds.length - 1; number++) {
          for (const [stage, kind] of kinds.entries()) {
            const sample = samples[number - stage];
            if (sample !== undefined) await change(kind, sample);
          }
        }
      }),
    );
  } finally {
    measured.abort();
    await costs;
  }

  /** Measures an update right after a registration, and a removal right after that. */
  async function changesInARow(): Promise<readonly number[]> {
    const { service } = makeService(1, prefix, false);
    const serviceId = await client.createService({ service });
    const samples: number[] = [];
    for (let number = 0; number < rowsOfChanges; number++) {
      const sample = sampleOf(lanes, number, service, serviceId);
      for (const kind of ['register', 'status', 'removal'] as const) {
        const sentMs = performance.now();
        await write(client, kind, sample);
        const seenMs = await finds.there.seenAt(service, (found) => shows(kind, sample, found));
        if (kind !== 'register') samples.push(seenMs - sentMs);
      }
    }
    return samples;
  }

  /** Writes one change, and waits until both registries show it. */
  async function change(kind: Kind, sample: Sample): Promise<void> {
    const sinceMs = performance.now() - (changedMs.get(sample.instanceId) ?? -apartMs);
    await wait(Math.max(apartMs - sinceMs, Math.random() * longestPauseMs), undefined, { signal });
    const sentMs = performance.now();
    const seen = async (poll: FindPoll, samples: Map<Kind, number[]>): Promise<void> => {
      const seenMs = await poll.seenAt(sample.service, (found) => shows(kind, sample, found));
      samples.get(kind)?.push(seenMs - sentMs);
    };
    try {
      await Promise.all([
        write(client, kind, sample),
        seen(finds.here, own),
        seen(finds.there, ours),
      ]);
    } catch (error) {
      signal.throwIfAborted();
      const subject = sample.instanceId;
      const told = await Promise.all(
        [beijing, shanghai].map(({ control }) => control.call('explain', { subject })),
      );
      const verdicts = told.map(({ verdict }) => JSON.stringify(verdict)).join('; ');
      throw new Error(`${kind} of ${subject}: ${verdicts}`, { cause: error });
    }
    changedMs.set(sample.instanceId, performance.now());
  }

  const inARow = await changesInARow();
  const all = distribution([...ours.values()].flat());
  // Both sides must also have proven that they hold the same. Otherwise the figures mean nothing.
  await shanghai.until(
    ({ peers }) => (peers?.peers[0]?.provenEqualMs === undefined ? undefined : true),
    proofLimitMs,
  );
  const { peers, registry } = await shanghai.state();
  return {
    services,
    instances: expected,
    importSeconds,
    millisecondsToOther: { all, ...distributions(ours) },
    limitMillisecondsOwnFind: {
      all: distribution([...own.values()].flat()),
      ...distributions(own),
    },
    millisecondsRightAfter: distribution(inARow),
    /** For the headline: how far a figure varies within the run. */
    thirds: {
      p50: thirds(inTime(ours), 'p50'),
      p99: thirds(inTime(ours), 'p99'),
      register: thirds(ours.get('register') ?? [], 'p50'),
      registerP99: thirds(ours.get('register') ?? [], 'p99'),
      rightAfter: thirds(inARow, 'p50'),
      ownP50: thirds(inTime(own), 'p50'),
      ownP99: thirds(inTime(own), 'p99'),
    },
    /** What the importing daemon itself measured. */
    daemonSays: peers?.peers[0]?.lag,
    readingRound: { roundMs: registry?.roundMs, intervalMs: registry?.intervalMs },
    daemons: await costs,
    goals: [
      goal(`latency, ${services} services: p50 ms`, { atMost: goalMs.p50 }, all.p50),
      goal(`latency, ${services} services: p99 ms`, { atMost: goalMs.p99 }, all.p99),
    ],
  };
}

/** Returns the samples of all kinds in the order in which they were measured. */
function inTime(samples: ReadonlyMap<Kind, readonly number[]>): readonly number[] {
  const lists = [...samples.values()];
  const longest = Math.max(...lists.map(({ length }) => length));
  return Array.from({ length: longest }, (_none, at) =>
    lists.flatMap((list) => list[at] ?? []),
  ).flat();
}

interface Sample {
  readonly service: WatchedService;
  readonly serviceId: string;
  readonly instanceId: string;
  /** The property that identifies it on both sides, because ids differ. */
  readonly mark: string;
  readonly number: number;
}

function sampleOf(lane: number, of: number, service: WatchedService, serviceId: string): Sample {
  const mark = `${lane}-${of}`;
  const number = addressOffset + lane * 1_000 + of;
  return { service, serviceId, instanceId: `${prefix}-sample-${mark}`, mark, number };
}

async function write(client: LoadClient, kind: Kind, sample: Sample): Promise<void> {
  const { serviceId, instanceId, mark, number } = sample;
  switch (kind) {
    case 'register': {
      const instance = makeInstance(instanceId, number, 30, systemRandom);
      return client.register(serviceId, { ...instance, properties: { mark } });
    }
    case 'status':
      return client.setStatus(sample, 'DOWN');
    case 'properties':
      return client.setProperties(sample, { mark, changed: 'yes' });
    case 'removal':
      return client.unregister(sample);
  }
}

/** Whether a find shows what `write` wrote. */
function shows(kind: Kind, { mark }: Sample, found: readonly SeenInstance[]): boolean {
  const instance = found.find(({ properties }) => properties.mark === mark);
  switch (kind) {
    case 'register':
      return instance !== undefined;
    case 'status':
      return instance?.status === 'DOWN';
    case 'properties':
      return instance?.properties.changed === 'yes';
    case 'removal':
      return instance === undefined;
  }
}

function distributions(samples: ReadonlyMap<Kind, readonly number[]>): object {
  return Object.fromEntries([...samples].map(([kind, values]) => [kind, distribution(values)]));
}

/** Measures what a daemon costs, second by second until `signal` aborts. */
async function costUntil(
  pid: number,
  signal: AbortSignal,
): Promise<{ readonly cores: number; readonly rssWorstMb: number }> {
  const never = new AbortController().signal;
  const loads = [];
  do loads.push(await processLoad(pid, 1, never));
  while (!signal.aborted);
  const cores = loads.reduce((sum, load) => sum + load.cores, 0) / loads.length;
  return { cores: round(cores, 3), rssWorstMb: Math.max(...loads.map((load) => load.rssWorstMb)) };
}
