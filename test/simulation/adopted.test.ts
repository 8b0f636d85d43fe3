// A copy that the Go syncer had registered keeps its id, and gets our lease.

import { expect, it } from 'vitest';
import { decodeInstance } from '../../daemon/model/record-codec.ts';
import { leaseSecondsOf } from '../../daemon/model/service.ts';
import { stampAdopted } from '../../daemon/model/stamp.ts';
import { instanceRecord, service, setUp } from './one-engine.ts';

const healthCheck = { mode: 'push', port: 0, interval: 30, times: 3, url: '' } as const;

async function withAdoptedCopy(originService: string) {
  const site = setUp();
  const serviceId = site.registry.putService(service);
  const found = { ...decodeInstance(instanceRecord(0).payload), serviceId, healthCheck };
  const origin = { originCluster: 'b', originService, originInstance: 'instance-0', epoch: 0 };
  site.registry.register(serviceId, stampAdopted({ ...found, instanceId: 'random' }, origin));
  const engine = await site.start();
  const instances = () =>
    [...site.registry.services.get(serviceId)!.instances.values()].map(({ instance }) => instance);
  const pass = async (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      site.beat(engine);
      await site.clock.advanceAsync(1_000);
    }
  };
  site.snapshot(engine, 1);
  await pass(3);
  return { ...site, engine, instances, pass };
}

it.each(['s', 'the id of the Go syncer'])(
  'is renewed, updated and removed like any copy, if its stamp names the service "%s"',
  async (originService) => {
    const { clock, engine, instances, pass } = await withAdoptedCopy(originService);
    await pass(300);
    expect(instances()).toMatchObject([{ instanceId: 'random' }]);

    const changed = instanceRecord(0, { properties: { lane: 'blue' } });
    engine.peer('b').upsert([{ ...changed, revision: 101 }], clock.nowMs());
    await pass(3);
    expect(instances()).toMatchObject([{ instanceId: 'random', properties: { lane: 'blue' } }]);

    const removal = { ...changed, revision: 102, proof: 'tombstone' } as const;
    engine.peer('b').remove([removal], clock.nowMs());
    await pass(3);
    expect(instances()).toEqual([]);
    void engine.stop(0);
    await clock.advanceAsync(1_000);
  },
);

it('gets the same lease as other copies', async () => {
  const { clock, engine, instances, pass, snapshot } = await withAdoptedCopy('s');
  snapshot(engine, 2);
  await pass(3);
  const [adopted, other] = instances();
  expect(adopted).toMatchObject({ instanceId: 'random', healthCheck: other!.healthCheck });
  expect(leaseSecondsOf(adopted!)).toBeGreaterThan(120);
  void engine.stop(0);
  await clock.advanceAsync(1_000);
});

it('keeps its id while only its stand-in is registered', async () => {
  const { clock, engine, instances, pass, registry } = await withAdoptedCopy('s');
  const adopted = instances()[0]!;
  registry.register(adopted.serviceId, { ...adopted, instanceId: 'next-random' });
  registry.unregister(adopted.serviceId, 'random');
  await pass(60);
  expect(instances()).toMatchObject([{ instanceId: 'random' }]);
  void engine.stop(0);
  await clock.advanceAsync(1_000);
});

it('gets a longer lease for an announced absence', async () => {
  const { clock, engine, instances, pass } = await withAdoptedCopy('s');
  const tooShort = engine.extendLeases(3 * 86_400_000);
  await pass(10);
  expect(await tooShort).toBe(0);
  expect(leaseSecondsOf(instances()[0]!)).toBeGreaterThan(3 * 86_400);
  void engine.stop(0);
  await clock.advanceAsync(1_000);
});

it.each([
  { exported: 10, left: 10, what: 'removes those that were replaced' },
  { exported: 2, left: 6, what: 'holds a mass loss' },
])('moves copies out of a service that the Go syncer had named, and $what', async (given) => {
  const { clock, registry, start, snapshot, beat, copies } = setUp();
  const serviceId = registry.putService({ ...service, serviceId: 'former', app: 'default' });
  for (let index = 0; index < 6; index++) {
    const found = { ...decodeInstance(instanceRecord(index).payload), serviceId, healthCheck };
    const originInstance = found.instanceId;
    const origin = { originCluster: 'b', originService: 's', originInstance, epoch: 0 };
    registry.register(serviceId, stampAdopted({ ...found, instanceId: `go-${index}` }, origin));
  }
  const engine = await start();
  snapshot(engine, given.exported, 'e', 'b', 4);
  for (let second = 0; second < 10; second++) {
    beat(engine);
    await clock.advanceAsync(1_000);
  }
  expect(copies()).toBe(given.left);
  void engine.stop(0);
  await clock.advanceAsync(1_000);
});
