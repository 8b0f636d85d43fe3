import { once } from 'node:events';
import { describe, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../../support/logger.ts';
import { seededRandom } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import type { RegistryChange, RegistryMemory } from '../../driver.ts';
import { Informer } from '../../informer/informer.ts';
import { ToolFilter } from '../../informer/tool-filter.ts';
import type { EurekaApi } from './api.ts';
import { Cursor } from './cursor.ts';
import { eurekaSettings } from './options.ts';
import { PollChoice } from './poll-choice.ts';
import { createServerMonitor } from './server-monitor.ts';
import { createSource, type App } from './source.ts';
import { hashOfAll, decodeListing, type Listing } from './wire.ts';

const renewedMs = 1_700_000_000_000;

/** A list with one instance. `endedMs` is the end of its lease, or 0 while it is valid. */
function listing(actionType: string, endedMs: number, registeredMs = renewedMs): Listing {
  const leaseInfo = {
    renewalIntervalInSecs: 30,
    durationInSecs: 90,
    registrationTimestamp: registeredMs,
    lastRenewalTimestamp: renewedMs,
    evictionTimestamp: endedMs,
  };
  const instance = { instanceId: 'a', app: 'ORDERS', hostName: 'h', status: 'UP' };
  const application = [{ name: 'ORDERS', instance: [{ ...instance, actionType, leaseInfo }] }];
  const hash = actionType === 'DELETED' ? '' : 'UP_1_';
  return decodeListing({ applications: { apps__hashcode: hash, application } });
}

/** Reads a server whose lists the test sets, and which finds no single instance. */
async function started(
  peers: readonly string[] = [],
  before?: { readonly memory: RegistryMemory; readonly delta: Listing },
) {
  const clock = new VirtualClock();
  const logger = silentLogger;
  const settings = eurekaSettings({ addresses: ['http://eureka:8761'] });
  const server = {
    all: listing('ADDED', 0),
    delta: before?.delta ?? listing('ADDED', 0),
    fullReads: 0,
  };
  const atPeer = new Map<string, unknown>();
  const api = {
    address: () => settings.addresses[0],
    others: () => ['peer'],
    async all() {
      server.fullReads += 1;
      return { ok: true, value: server.all };
    },
    delta: async () => ({ ok: true, value: server.delta }),
    async instance(_app: string, id: string, how: { address?: unknown; signal: AbortSignal }) {
      const value = how.address === undefined ? undefined : atPeer.get(id);
      if (value !== 'silent') return { ok: true, value };
      await once(how.signal, 'abort');
      throw new Error('aborted');
    },
    state: async () => ({ peers }),
  } as unknown as EurekaApi;
  const monitor = createServerMonitor(api, settings, clock, logger);
  const informer = new Informer<App>(
    { ...settings, clock, logger, random: seededRandom(1) },
    (context) =>
      createSource({
        api,
        settings,
        informer: context,
        tools: new ToolFilter({}),
        monitor,
        clock,
        logger,
      }),
  );
  const changes: RegistryChange[] = [];
  const states: string[] = [];
  informer.start(
    {
      changed: (change) => changes.push(change),
      condition: ({ state }) => states.push(state),
    },
    before?.memory,
  );
  onTestFinished(() => informer.stop());
  await clock.advanceAsync(1_000);
  return { informer, api, server, clock, changes, states, atPeer };
}

it.each([
  ['an application that deregistered', renewedMs + 20_000, true],
  ['one whose lease ran out', renewedMs + 91_000, false],
])('recognises %s by its lease', (_what, endedMs, deregistered) => {
  const { deleted } = new Cursor().advance(listing('DELETED', endedMs).entries);
  expect(deleted).toEqual([{ key: 'ORDERS/a', deregistered, registration: `${renewedMs}` }]);
});

it.each([
  ['remembers its deregistration', renewedMs + 20_000, 7, 'UP_1_', true],
  ['has evicted it', renewedMs + 91_000, 7, 'UP_1_', undefined],
  ['remembers only a later registration', renewedMs + 20_000, 8, 'UP_1_', undefined],
  ['has a delta that does not fit its list', renewedMs + 20_000, 7, 'UP_2_', undefined],
])(
  'knows at a start whether the only instance has left if the server %s',
  async (_name, endedMs, registeredMs, hash, kept) => {
    const entries = listing('DELETED', endedMs, registeredMs).entries.map((each) => ({
      ...each,
      instance: { ...each.instance, id: 'old' },
    }));
    const memory = { known: 2, exported: ['ORDERS/old'], witnesses: ['7 ORDERS/old'] };
    const { changes } = await started([], { memory, delta: { hash, entries } });
    expect(changes.slice(0, 1).map((each) => each.kept)).toEqual([kept]);
  },
);

it('gives an owner twice the registered lease, because a renewal doubles it', async () => {
  const { informer } = await started();
  expect(informer.context.cache.get('ORDERS/a')?.leaseMs).toBe(180_000);
});

it('does not bring an instance back if a delta has lost its removal, but does if it registers again', async () => {
  const { server, clock, changes } = await started();
  server.delta = listing('DELETED', renewedMs + 20_000);
  await clock.advanceAsync(1_000);
  expect(changes.at(-1)?.removedInstances).toMatchObject([{ instanceId: 'a' }]);
  changes.length = 0;
  server.delta = { ...listing('ADDED', 0), hash: '' };
  await clock.advanceAsync(1_000);
  expect([changes, server.fullReads]).toEqual([[], 1]);
  server.delta = listing('ADDED', 0, renewedMs + 30_000);
  await clock.advanceAsync(1_000);
  expect(changes).toMatchObject([{ instances: [{ instanceId: 'a' }] }]);
});

it('waits for the owner of an instance that only the list lacks, because another server answers', async () => {
  const { informer, api, server, clock, changes, states } = await started();
  informer.context.answered();
  api.instance = async () => {
    informer.context.answered();
    return { ok: true, value: undefined };
  };
  const [entry] = server.all.entries;
  const other = { ...entry!, instance: { ...entry!.instance, id: 'b' } };
  server.all = server.delta = { ...server.all, entries: [other] };
  await clock.advanceAsync(60_000);
  expect(changes.flatMap(({ removedInstances }) => removedInstances)).toEqual([]);
  expect(states.at(-1)).toBe('unknown');
});

it('reports the instances of another server only once its list has shown what that lacks', async () => {
  const { api, server, clock, changes } = await started();
  const [entry] = server.all.entries;
  const other = { ...entry!, instance: { ...entry!.instance, id: 'b' } };
  server.delta = { ...server.all, entries: [other] };
  const list = Promise.withResolvers<Awaited<ReturnType<typeof api.all>>>();
  api.all = () => list.promise;
  changes.length = 0;
  await clock.advanceAsync(2_000);
  const early = [...changes];
  list.resolve({ ok: true, value: server.delta });
  await clock.advanceAsync(1_000);
  expect(early).toEqual([]);
  expect(changes).toMatchObject([{ instances: [{ instanceId: 'b' }] }]);
});

it('limits full reads if the hash of the deltas stays wrong', async () => {
  const { server, clock } = await started();
  server.delta = { ...server.delta, hash: 'UP_2_' };
  await clock.advanceAsync(5_000);
  expect(server.fullReads).toBeGreaterThan(5);
  expect(server.fullReads).toBeLessThan(25);
});

it('takes markers from registration times, and computes them again only if one has changed', async () => {
  const { informer, server, clock } = await started();
  const { cache } = informer.context;
  const first = cache.markers();
  await clock.advanceAsync(1_000);
  expect(cache.markers()).toBe(first);
  server.delta = listing('ADDED', 0, 7);
  await clock.advanceAsync(1_000);
  expect([first, informer.markers()]).toEqual([[`${renewedMs} ORDERS/a`], ['7 ORDERS/a']]);
  server.delta = listing('DELETED', renewedMs + 20_000);
  await clock.advanceAsync(1_000);
  expect(informer.markers()).toEqual([]);
});

describe('with a delta that is much longer than the list', () => {
  const many = (from: number, to: number, { entries }: Listing) =>
    entries.flatMap((entry) =>
      Array.from({ length: to - from }, (_, at) => ({
        ...entry,
        instance: { ...entry.instance, id: `${from + at}` },
      })),
    );

  async function churning(peers?: readonly string[]) {
    const site = await started(peers);
    const { server, clock, changes, states } = site;
    /** Of 3,000 instances, all but `count` have deregistered. */
    const keep = (count: number, registeredMs?: number): void => {
      const entries = [...listing('ADDED', 0).entries, ...many(0, count, listing('ADDED', 0))];
      const gone = many(count, 3_000, listing('DELETED', renewedMs + 20_000, registeredMs));
      server.all = { ...server.all, entries, hash: `UP_${entries.length}_` };
      server.delta = { ...server.all, entries: [...entries, ...gone] };
    };
    keep(20);
    await clock.advanceAsync(20_000);
    states.length = 0;
    const removed = () =>
      changes.flatMap((change) =>
        change.removedInstances.map((each) => `${each.instanceId} ${each.proof}`),
      );
    return { ...site, keep, removed };
  }

  it('polls the list, until the delta is short again', async () => {
    const { server, clock, keep, removed } = await churning();
    const { delta } = server;
    keep(19);
    server.delta = delta;
    await clock.advanceAsync(500);
    expect(removed()).toEqual(['19 tombstone']);
    server.delta = server.all;
    await clock.advanceAsync(31_000);
    server.fullReads = 0;
    await clock.advanceAsync(4_000);
    expect(server.fullReads).toBe(0);
  });

  it.each([
    ['the same', renewedMs, ['19 tombstone'], []],
    ['an earlier', renewedMs - 1, [], ['unknown']],
  ])(
    'what a peer still has is decided by a later delta about %s registration',
    async (_which, registeredMs, expected, conditions) => {
      const { server, clock, keep, removed, atPeer, states } = await churning();
      const { delta, all } = server;
      atPeer.set('19', all.entries.at(-1)?.instance);
      keep(19);
      server.delta = delta;
      await clock.advanceAsync(1_000);
      expect(removed()).toEqual([]);
      keep(19, registeredMs);
      await clock.advanceAsync(4_000);
      expect([removed(), states]).toEqual([expected, conditions]);
    },
  );

  it('takes the proof from a delta if a peer is silent', async () => {
    const { clock, keep, removed, atPeer, states } = await churning();
    atPeer.set('19', 'silent');
    keep(19);
    await clock.advanceAsync(2_000);
    expect([removed(), states]).toEqual([['19 tombstone'], []]);
  });

  it('waits for the owner of what left in a gap, whatever later deltas show', async () => {
    const { informer, clock, keep, removed } = await churning();
    informer.context.answered();
    informer.context.interrupted();
    informer.context.answered();
    keep(19);
    await clock.advanceAsync(5_000);
    expect(removed()).toEqual([]);
  });

  it('keeps to deltas while a silence may explain an absence', () => {
    const choice = new PollChoice();
    choice.deltaSize = 3_000;
    expect(choice.takesList(20, 0)).toBe(true);
    let nowMs = 60_000;
    while (!choice.takesList(20, nowMs)) nowMs += 1_000;
    expect(nowMs).toBeGreaterThan(60_000 + 182_000);
  });

  it('believes at once that most instances have deregistered', async () => {
    const { clock, keep, removed, states } = await churning();
    keep(2);
    await clock.advanceAsync(500);
    expect([removed().length, states]).toEqual([18, []]);
  });

  it('ignores a list that does not match its hash', async () => {
    const { server, clock, removed, states } = await churning();
    server.all = { ...server.all, entries: server.all.entries.slice(1) };
    await clock.advanceAsync(2_000);
    expect([removed(), states]).toEqual([[], []]);
  });

  it('keeps to deltas behind a load balancer', async () => {
    expect((await churning(['peer'])).server.fullReads).toBe(1);
  });
});

describe('a copy that deltas repeat', () => {
  const stamp = { 'syncer-origin-cluster': 'far', 'syncer-origin-instance': 'a' };
  const copy = (change: object, note = 'old'): Listing => {
    const { entries } = listing('ADDED', 0);
    const copies = entries.map(({ action, instance }) => ({
      action,
      instance: { ...instance, metadata: { ...stamp, note }, ...change },
    }));
    return { hash: hashOfAll(copies.map(({ instance }) => instance)), entries: copies };
  };

  it.each([
    ['old', {}],
    ['new', { status: 'OUT_OF_SERVICE' }],
    ['new', { lastDirty: 2 }],
    ['new', { registeredMs: renewedMs + 1 }],
  ])('has its %s content after the change %o', async (note, change) => {
    const { server, clock, changes } = await started();
    for (const delta of [copy({ lastDirty: 1 }), copy({ lastDirty: 1, ...change }, 'new')]) {
      server.delta = delta;
      await clock.advanceAsync(2_000);
    }
    expect(changes.at(-1)?.instances[0]?.properties.note).toBe(note);
  });
});
