// What consumers get is compared with the origin, and every exported instance is a copy or a difference.

import { expect, it } from 'vitest';
import { fixtureBackend } from '../../daemon/api/control/backend.fixture.ts';
import { compareSites } from '../../daemon/api/control/difference-list.ts';
import { viewState } from '../../daemon/api/control/state-view.ts';
import { why } from '../../daemon/api/control/why.ts';
import { unexportedListOf, type ConsumerView } from '../../daemon/model/consumer-view.ts';
import { because, verbatim } from '../../daemon/model/reason.ts';
import { encodeService } from '../../daemon/model/record-codec.ts';
import { instanceRecordKey, type ExportHealth } from '../../daemon/model/records.ts';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import { foundHere } from '../../daemon/model/service-presence.ts';
import { readInstanceStamp, stampKeys } from '../../daemon/model/stamp.ts';
import { targetOf } from '../../daemon/registry/codec/consumer-view.ts';
import type {
  RegistryDriver,
  RegistryObserver,
  WriteResult,
} from '../../daemon/registry/driver.ts';
import { randomInt, seededRandom } from '../../daemon/support/random.ts';
import { MirroredExports } from '../../daemon/sync/export/mirrored-exports.ts';
import type { Connect } from '../../daemon/sync/peers/prober.ts';
import { finish } from '../../daemon/support/steps.ts';
import { renderText } from '../../proto/status/health.ts';
import { siteStates } from '../../proto/status/site-state.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { whyNotes } from '../../proto/text/why-notes.ts';
import { instanceRecord, record, service, setUp } from './one-engine.ts';

const english = createTranslator('en');
const healthy = { state: 'healthy', reason: '' } as const;
const position = { epoch: 'e', revision: 100 };

/** A site with `count` copies from `b`, as people see it. */
async function site(count: number, extras: Partial<RegistryDriver> = {}, connect?: Connect) {
  const world = setUp(undefined, undefined, undefined, connect);
  const { clock, driverExtras } = world;
  const driver = { seen: {} as Partial<ConsumerView>, calls: 0, observer: {} as RegistryObserver };
  Object.assign(driverExtras, extras, {
    consumerView({ endpoints }, { name }) {
      driver.calls += 1;
      return { name, target: targetOf(endpoints), ...driver.seen };
    },
    start(observer, memory) {
      driver.observer = observer;
      world.driver().start(observer, memory);
    },
  } satisfies Partial<RegistryDriver>);
  const engine = await world.start();
  world.snapshot(engine, count);
  const pass = async (ms: number, health: ExportHealth = healthy): Promise<void> => {
    await clock.advanceAsync(ms);
    const measured = { clockOffsetMs: 0, roundTripMs: 1, receivedAtMs: clock.nowMs() };
    engine.peer('b').heartbeat({ position, health, provenEqual: true, ...measured });
  };
  const backend = {
    ...fixtureBackend('/tmp', { engine }),
    clock,
    audit: { read: async () => [] },
    exportStatuses: () => [],
  } as unknown as ReturnType<typeof fixtureBackend>;
  const shown = async (subject = 'orders') => {
    const diff = finish(compareSites(backend, { cluster: '', except: [], limit: 0 }));
    const answer = await why(backend, subject);
    const state = viewState(backend);
    const words = [answer.sentence!, ...whyNotes(answer)];
    return {
      diff: [diff.sites[0]?.state, ...new Set(diff.differences.map(({ kind }) => kind))],
      unexported: diff.unexported,
      why: [answer.code, answer.reachable],
      words: words.map((each) => renderText(each, english, clock.nowMs())).join(' '),
      site: siteStates(state).find(({ name }) => name === 'b')?.kind,
      conditions: state.summary?.conditions.map(({ code }) => code),
    };
  };
  const see = async (seen: Partial<ConsumerView>): Promise<void> => {
    driver.seen = seen;
    driver.observer.consumerViewChanged?.(service);
    await pass(100);
  };
  return { ...world, realDriver: world.driver, engine, driver, pass, shown, see };
}

it('names what the driver says in diff, why, the status and the report, while it is so', async () => {
  const { engine, pass, shown, see } = await site(2);
  await pass(3_000);
  const well = { diff: ['equal'], why: ['here', true], site: 'in-sync' };
  expect(await shown()).toMatchObject(well);

  await see({ defects: [{ effect: 'unusable', reason: verbatim('the name does not resolve') }] });
  expect(await shown()).toMatchObject({
    diff: ['different', 'unusable'],
    why: ['unusable', false],
    words: expect.stringContaining('cannot be called here: the name does not resolve'),
    site: 'differs',
    conditions: expect.arrayContaining(['impaired-copies']),
  });
  const report = engine.peer('b').report();
  expect(report).toMatchObject({ differences: 2, impaired: 2 });
  expect(report?.coverage?.origins[0]?.incomplete).toHaveLength(1);

  await see({ target: { host: '10.0.0.0', port: 80, protocol: 'http' } });
  expect(await shown()).toMatchObject({ diff: ['different', 'changed'], why: ['changed', false] });
  expect(engine.status().peers[0]).toMatchObject({ impaired: 1 });
  const presence = engine.presence();
  expect(foundHere(presence.services[0]!.origins, presence).health).toBe('differs');

  await see({ name: 's-orders', isRenamed: true });
  expect(await shown()).toMatchObject({
    diff: ['equal', 'renamed'],
    why: ['here', true],
    words: expect.stringContaining('consumers must ask for s-orders'),
    conditions: expect.arrayContaining(['renamed-copies']),
  });
  expect((await shown('s-orders')).why).toEqual(['here', true]);

  await see({ name: 'orders.imports' });
  expect((await shown()).words).toContain('Consumers here ask for orders.imports.');

  await see({});
  expect(await shown()).toMatchObject(well);
});

it('takes the address that a rule asks for as no difference', async () => {
  const { engine, pass, shown } = await site(1);
  const endpoints = [{ from: '10.0.0.0', to: '192.0.2.1' }];
  const rule = { match: {}, action: 'include', endpoints, rename: { service: 'other' } } as const;
  engine.setRules({ ...defaultRules, import: [rule] }, defaultGuardLimits);
  await pass(10_000);
  expect(await shown('other')).toMatchObject({
    diff: ['equal'],
    words: expect.stringContaining('192.0.2.1'),
  });
});

it('compares each record once, in portions, and is not in sync before the last', async () => {
  const { engine, driver, clock, pass } = await site(0);
  const records = Array.from({ length: 500 }, (_, index) =>
    instanceRecord(index, { endpoints: [`rest://10.0.0.1:${1000 + index}`] }),
  );
  engine.peer('b').upsert(records, clock.nowMs());
  await pass(4_000);
  expect(driver.calls).toBe(0);
  expect(engine.status().peers[0]).toMatchObject({ copies: 500, unchecked: 100 });
  engine.presence();
  expect(driver.calls).toBe(400);
  await pass(100);
  expect(engine.status().peers[0]).toMatchObject({ unchecked: 0 });
  engine.peer('b').upsert([instanceRecord(7)], clock.nowMs());
  await pass(1_000);
  engine.status();
  expect(driver.calls).toBe(501);
});

it('compares the rest without a pause for somebody who waits for the differences', async () => {
  const { engine, driver, clock, pass } = await site(0);
  const records = Array.from({ length: 401 }, (_, index) =>
    instanceRecord(index, { endpoints: [`rest://10.0.0.1:${1000 + index}`] }),
  );
  engine.peer('b').upsert(records, clock.nowMs());
  await pass(4_000);
  expect(engine.status().peers[0]).toMatchObject({ unchecked: 1 });
  expect([...engine.prepare('differences')]).toEqual([]);
  expect(driver.calls).toBe(401);
  expect(engine.status().peers[0]).toMatchObject({ unchecked: 0 });
});

it('names a service that cannot be exported, at its own site and at another', async () => {
  const unexported = [{ name: 'shop/legacy', reason: verbatim('it is an ExternalName') }];
  const own = await site(1, { blindSpots: () => ({ unexported }) });
  await own.pass(3_000);
  expect(await own.shown('legacy')).toMatchObject({
    diff: ['equal', 'unexported'],
    why: ['unexported', false],
    site: 'differs-there',
  });

  const { pass, shown } = await site(1);
  await pass(3_000, own.engine.exportSource.health);
  expect(await shown('legacy')).toMatchObject({
    diff: ['different', 'unexported'],
    words: 'b has shop/legacy, but cannot export it: it is an ExternalName.',
    site: 'differs',
  });
  await pass(1_000, {
    ...healthy,
    unexported: { count: 300, insideOnly: 0, services: unexported },
  });
  expect((await shown('ledger')).why).toEqual(['maybe-unexported', false]);
});

it('notes a service without an outside address at both ends, and stays in sync', async () => {
  const unexported = [{ name: 'shop/cache', reason: verbatim('no address'), isInsideOnly: true }];
  const own = await site(1, { blindSpots: () => ({ unexported, unreachable: ['shop/cache'] }) });
  await own.pass(3_000);
  const noted = { diff: ['equal', 'inside-only'], site: 'in-sync', unexported: undefined };
  expect(await own.shown('cache')).toMatchObject({
    ...noted,
    why: ['inside-only', false],
    conditions: expect.arrayContaining(['inside-only-services']),
  });

  const { pass, shown } = await site(1);
  await pass(3_000, own.engine.exportSource.health);
  const there = await shown('cache');
  expect(there).toMatchObject({ ...noted, why: ['unexported-there', false] });
  expect(there.conditions).toContain('inside-only-there');
  expect(there.conditions).not.toContain('unexported-there');
});

it('tells other sites, also through a relay, only the names that are meant for them', async () => {
  const unexported = ['open', 'ledger', 'vault'].map((name) => ({ name, reason: verbatim('no') }));
  const { engine, clock, pass } = await site(0, { blindSpots: () => ({ unexported }) });
  const rules = [
    { match: { service: 'vault' }, action: 'exclude' },
    { match: { service: 'ledger' }, action: 'include', to: ['relay'] },
  ] as const;
  engine.setRules({ ...defaultRules, export: rules }, defaultGuardLimits);
  await pass(6_000);
  const relayed = new MirroredExports(clock);
  const sink = relayed.keep(engine.peer('b'));
  const passedOn = (health: ExportHealth) => {
    const measured = { clockOffsetMs: 0, roundTripMs: 1, receivedAtMs: clock.nowMs() };
    sink.heartbeat({ position, health, provenEqual: true, ...measured });
    return relayed.of('b')?.health.unexported?.services.map(({ name }) => name);
  };
  expect(passedOn(engine.exportSource.offerFor!('relay').health)).toEqual(['open']);
  const forRelay = unexportedListOf(unexported.slice(0, 2));
  expect(passedOn({ ...healthy, limited: true, unexported: forRelay })).toBeUndefined();
});

it.each(['a,b', 'order service', 'a;b?', 'orders:80', 'a/b c'])(
  'answers why for the name %s',
  async (name) => {
    const { engine, clock, pass, shown } = await site(1);
    const renamed = record(`s/${service.serviceId}`, encodeService({ ...service, name }), 50);
    engine.peer('b').upsert([renamed], clock.nowMs());
    await pass(10_000);
    expect((await shown(name)).why).toEqual(['here', true]);
  },
);

it('names the further names of a virtual address, which consumers here do not find', async () => {
  const { engine, clock, pass, shown } = await site(0);
  const properties = { 'eureka-vip': 'orders,billing' };
  engine.peer('b').upsert([instanceRecord(0, { properties })], clock.nowMs());
  await pass(3_000);
  expect(await shown()).toMatchObject({
    diff: ['equal', 'renamed'],
    words: expect.stringContaining('billing'),
    site: 'in-sync',
  });
});

it('tries the address of a copy that its site no longer offers', async () => {
  const { engine, pass, shown, snapshot } = await site(1, {}, async () => 'open');
  await pass(1_000);
  snapshot(engine, 0);
  await pass(100);
  expect([...engine.instances({})].map(({ state }) => state)).toEqual(['kept']);
  expect((await shown()).words).toContain('just now: it accepted the connection');
});

const parts = ['', 'a', 'b', 'a|b', 'b|a', '|', 'a/b', '¦!', 'A', '订单', 'a\nb'];
const { TEST_SEED: only, TEST_SEEDS: count } = process.env;
const seeds = only
  ? [Number(only)]
  : Array.from({ length: Number(count) }, (_, index) => index + 1);

it.each(seeds)(
  'makes a copy or a difference of every exported instance (seed %i)',
  async (seed) => {
    const random = seededRandom(seed);
    const pick = <T>(from: readonly T[]): T => from[randomInt(random, from.length)]!;
    const { engine, registry, realDriver, clock, pass } = await site(0, {
      // Like a registry that knows an instance by its address.
      async putInstance(key, copy, signal): Promise<WriteResult<void>> {
        const others = registry.services.get(copy.serviceId)?.instances.values() ?? [];
        const isTaken = [...others].some(
          ({ instance }) =>
            instance.instanceId !== copy.instanceId && instance.endpoints[0] === copy.endpoints[0],
        );
        if (!isTaken) return realDriver().putInstance(key, copy, signal);
        return { ok: false, failure: { code: 'conflict', retry: false, detail: 'same address' } };
      },
    });
    const exported = new Set<string>();
    const names = new Map<string, readonly string[]>();
    for (let index = 0; index < 12; index++) {
      const serviceId = `s${index}${pick(['', '', '', '|', '/x'])}`;
      // Joined with a bar, the first two would be one.
      const [app = '', name = ''] = [
        ['a|b', 'a'],
        ['a', 'b|a'],
      ][index] ?? [pick(parts), pick(parts)];
      names.set(serviceId, [app, name]);
      const records = [
        record(`s/${serviceId}`, encodeService({ ...service, serviceId, app, name }), 1),
      ];
      for (let each = 0; each < 4; each++) {
        const ids = { serviceId, instanceId: pick(parts) };
        const echo = {
          [stampKeys.originCluster]: 'c',
          [stampKeys.originService]: 's',
          [stampKeys.originInstance]: 'i',
        };
        const { payload } = instanceRecord(randomInt(random, 5), {
          ...ids,
          properties: pick([{}, {}, {}, {}, echo]),
        });
        const key = instanceRecordKey(ids);
        exported.add(key);
        records.push(record(key, random.next() < 0.1 ? Uint8Array.of(255) : payload, 2));
      }
      engine.peer('b').upsert(records, clock.nowMs());
    }
    const addsUp = (): void => {
      const copies = [...registry.services.values()].flatMap(
        ({ service: { app, name }, instances }) =>
          Array.from(instances.values(), ({ instance }) => {
            const stamp = readInstanceStamp(instance.properties)!;
            expect([app, name]).toEqual(names.get(stamp.originService));
            return `i/${stamp.originService}/${stamp.originInstance}`;
          }),
      );
      const missing = [...engine.differences('b')].flatMap(({ kind, row, reason }) => {
        expect(reason).not.toEqual(because('differs'));
        const key = `i/${row.originServiceId}/${row.originInstanceId}`;
        if (kind !== 'merged') return [key];
        // Equal names in two applications: this difference is about a copy that exists.
        expect(copies).toContain(key);
        return [];
      });
      expect([...copies, ...missing].sort()).toEqual([...exported].sort());
    };
    await pass(5_000);
    addsUp();
    engine.close(undefined);
    await pass(5_000);
    addsUp();
  },
);
