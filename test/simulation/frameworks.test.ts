// What the frameworks at a ServiceCenter depend on: the word for the status, contracts and ids.

import { expect, it } from 'vitest';
import { encodeService } from '../../daemon/model/record-codec.ts';
import { defaultGuardLimits, defaultRules, type Rules } from '../../daemon/model/rules.ts';
import type { Instance, Service } from '../../daemon/model/service.ts';
import { instanceRecord, record, service, setUp } from './one-engine.ts';

const schemas = [{ id: 'orders', summary: 'abc', text: 'swagger: "2.0"' }];
const chassis = {
  ...service,
  schemas,
  framework: { name: 'servicecomb-java-chassis', version: '' },
};
const withKey = { instanceId: 'a'.repeat(32), properties: { publickey: 'key' } };

async function serviceCenter() {
  const { clock, registry, driverExtras, start } = setUp();
  Object.assign(driverExtras, { kind: 'servicecenter' });
  let engine = await start();
  let revision = 100;
  const settle = () => clock.advanceAsync(10_000);
  return {
    engine: () => engine,
    settle,
    async offer(site: string, kind: string, offered?: Service, ...instances: Partial<Instance>[]) {
      const sink = engine.peer(site);
      const position = { epoch: 'e', revision: ++revision };
      const health = {
        state: 'healthy',
        reason: '',
        registryNames: { kind, ignoresCase: false },
      } as const;
      sink.setStreamState('connected', '');
      sink.snapshotBegin(position);
      if (offered) sink.upsert([record('s/s', encodeService(offered), 1)], clock.nowMs());
      sink.upsert(
        instances.map((each) => instanceRecord(site.charCodeAt(0), each)),
        clock.nowMs(),
      );
      // The kind arrives after the first plan.
      await clock.advanceAsync(100);
      sink.snapshotEnd(position, health);
      sink.heartbeat({
        position,
        health,
        clockOffsetMs: 0,
        roundTripMs: 1,
        provenEqual: true,
        receivedAtMs: clock.nowMs(),
      });
      await settle();
      await engine.approve({ all: true });
      await settle();
    },
    async restart() {
      await Promise.all([engine.stop(0), clock.advanceAsync(1_000)]);
      engine = await start();
    },
    async setRules(more: Partial<Rules>) {
      engine.setRules({ ...defaultRules, ...more }, defaultGuardLimits);
      await settle();
    },
    contracts: () => Array.from(registry.services.values(), (each) => each.service.schemas),
    copies: () =>
      [...registry.services.values()].flatMap(({ instances }) =>
        Array.from(instances.values(), ({ instance }) => instance),
      ),
  };
}

it.each([
  ['consul', 'OUTOFSERVICE', 'DOWN'],
  ['servicecenter', 'OUTOFSERVICE', 'DOWN'],
  ['eureka', 'STARTING', 'DOWN'],
  ['servicecenter', 'TESTING', 'TESTING'],
] as const)('from a %s, %s arrives as %s', async (kind, status, copied) => {
  const site = await serviceCenter();
  await site.offer('b', kind, service, { status });
  expect(site.copies()).toMatchObject([{ status: copied }]);
});

it.each([false, true])(
  'takes a copy out of service as DOWN (after a restart: %s)',
  async (restarts) => {
    const site = await serviceCenter();
    await site.offer('b', 'servicecenter', service, {});
    if (restarts) await site.restart();
    else site.engine().peer('b').setStreamState('silent', '');
    site.engine().quarantine('b', true);
    await site.settle();
    expect(site.copies()).toMatchObject([{ status: 'DOWN' }]);
    await site.offer('b', 'servicecenter', service, {});
    expect(site.copies()).toMatchObject([{ status: 'UP' }]);
  },
);

it('keeps the contracts of a moved service across restarts of syncer and provider, until a rule excludes it', async () => {
  const site = await serviceCenter();
  await site.offer('b', 'servicecenter', chassis, {});
  await site.offer('c', 'consul', service, {});
  await site.offer('b', 'servicecenter');
  await site.restart();
  await site.offer('c', 'consul', service, {});
  await site.offer('c', 'consul');
  expect(site.copies()).toEqual([]);
  await site.offer('c', 'consul', service, {});
  expect(site.contracts()).toEqual([schemas]);
  await site.setRules({ import: [{ match: {}, action: 'exclude' }] });
  expect(site.contracts()).toEqual([]);
});

it('keeps contracts that no site has while the provider restarts at a ServiceCenter', async () => {
  const site = await serviceCenter();
  await site.offer('b', 'servicecenter', chassis, {});
  await site.offer('b', 'servicecenter', { ...chassis, schemas: [] });
  expect(site.contracts()).toEqual([schemas]);
});

it('takes the contracts from the site that has some', async () => {
  const site = await serviceCenter();
  await site.offer('b', 'consul', service, {});
  await site.offer('c', 'servicecenter', chassis, {});
  expect(site.contracts()).toEqual([schemas]);
});

it.each([
  ['', []],
  ['development', [schemas]],
])(
  'leaves no contracts in the way of a build in the environment "%s"',
  async (environment, left) => {
    const site = await serviceCenter();
    await site.offer('b', 'servicecenter', { ...chassis, environment }, {});
    await site.offer('b', 'servicecenter', { ...chassis, environment });
    expect(site.contracts()).toEqual(left);
    await site.offer('b', 'servicecenter', { ...chassis, environment }, {});
    expect(site.contracts()).toEqual([schemas]);
  },
);

it('keeps the id of an instance with a public key', async () => {
  const site = await serviceCenter();
  await site.offer('b', 'servicecenter', chassis, withKey);
  expect(site.copies()).toMatchObject([{ instanceId: withKey.instanceId }]);
});

it('passes an id on when its application changes the site', async () => {
  const site = await serviceCenter();
  const instance = { ...withKey, endpoints: ['rest://10.0.0.1:80'] };
  const copyFrom = (origin: string) => [
    { ...instance, properties: { 'syncer-origin-cluster': origin } },
  ];
  await site.offer('c', 'servicecenter', chassis, instance);
  await site.offer('b', 'servicecenter', chassis, instance);
  expect(site.copies()).toMatchObject(copyFrom('c'));
  await site.offer('c', 'servicecenter', chassis);
  expect(site.copies()).toMatchObject(copyFrom('b'));
});

it('reports the kind of its registry before the first read, because the status of copies depends on it', async () => {
  const { driverExtras, start } = setUp();
  Object.assign(driverExtras, { kind: 'eureka', start: () => undefined });
  const { exportSource } = await start();
  expect(exportSource.ready).toBe(false);
  expect(exportSource.health.registryNames).toMatchObject({ kind: 'eureka' });
});
