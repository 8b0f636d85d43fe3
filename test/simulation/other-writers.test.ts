// One engine beside another sync tool, and beside a registry that replicates by itself.

import { describe, expect, it, onTestFinished } from 'vitest';
import { decodeInstance } from '../../daemon/model/record-codec.ts';
import type { Instance } from '../../daemon/model/service.ts';
import { stampInstance } from '../../daemon/model/stamp.ts';
import type { BuiltInFeatures } from '../../daemon/registry/driver.ts';
import { ToolCopies } from '../../daemon/registry/other-writers.ts';
import { instanceRecord, service, setUp } from './one-engine.ts';

const instanceOf = (index: number, more?: Partial<Instance>): Instance =>
  decodeInstance(instanceRecord(index, more).payload);

async function started(more: Partial<BuiltInFeatures>) {
  const world = setUp();
  Object.assign(world.builtInExtras, more);
  const engine = await world.start();
  onTestFinished(async () => {
    void engine.stop(0);
    await world.clock.advanceAsync(1_000);
  });
  return { ...world, engine };
}

describe('beside another tool', () => {
  async function beside(overlap: ToolCopies['overlap'], more?: Partial<Instance>) {
    const toolCopies = new ToolCopies(overlap, ({ name }) => name);
    const instance = instanceOf(1, { endpoints: ['http://10.0.0.1:80'], ...more });
    const copy = { tool: 'nacos-sync', place: 'orders', key: service, instance };
    toolCopies.add(copy);
    const world = await started({ toolCopies });
    world.snapshot(world.engine, 3);
    await world.clock.advanceAsync(1_000);
    return { ...world, toolCopies, copy };
  }

  it('leaves an address to it, takes over when its copy goes, and yields when that returns', async () => {
    const { engine, clock, copies, toolCopies, copy } = await beside('no');
    expect(copies()).toBe(2);
    expect(engine.status().conflicts).toBe(0);
    expect([...engine.instances({ state: 'left-out' })]).toMatchObject([
      { originInstanceId: 'instance-1', stateReason: { key: 'reason.endpoint-of-tool' } },
    ]);
    toolCopies.delete(copy);
    toolCopies.report();
    await clock.advanceAsync(200);
    expect(copies()).toBe(3);
    toolCopies.add(copy);
    toolCopies.report();
    await clock.advanceAsync(1_000);
    expect(copies()).toBe(2);
  });

  it.for([
    ['every copy with overlapTools', 'yes', {}, 3],
    ['the copy of a living instance if the other one is down', 'no', { status: 'DOWN' }, 3],
    ['no copy while an alias has the name', 'never', { endpoints: [] }, 0],
  ] as const)('writes %s', async ([, overlap, more, count]) => {
    expect((await beside(overlap, more)).copies()).toBe(count);
  });
});

describe('beside a registry that replicates', () => {
  const replication = () => ({ peers: ['other'], delayMs: 4_000 });

  it('waits for the replication, except for a site that it does not deliver', async () => {
    const { engine, clock, snapshot, copies } = await started({ replication });
    snapshot(engine, 2);
    await clock.advanceAsync(3_500);
    expect(copies()).toBe(0);
    await clock.advanceAsync(1_500);
    expect(copies()).toBe(2);
    engine.peer('b').upsert([instanceRecord(7)], clock.nowMs());
    await clock.advanceAsync(200);
    expect(copies()).toBe(3);
  });

  it('does not bring back an instance whose removal the other end has not seen yet', async () => {
    const { engine, clock, registry, snapshot, copies } = await started({ replication });
    // The replication keeps the ids.
    const { serviceId } = service;
    registry.services.set(serviceId, { service, instances: new Map() });
    registry.register(serviceId, instanceOf(0));
    await clock.advanceAsync(1_000);
    snapshot(engine, 1);
    await clock.advanceAsync(5_000);
    expect([copies(), engine.status().conflicts]).toEqual([1, 0]);
    registry.services.get(serviceId)?.instances.clear();
    await clock.advanceAsync(3_000);
    expect(copies()).toBe(0);
  });

  it('removes the copies of its own instances that the replication brings back', async () => {
    const { clock, registry, driver, copies } = await started({ replication });
    const stamp = { originCluster: 'a', originService: 's', originInstance: 'x', epoch: 1 };
    const properties = stampInstance({}, stamp, undefined);
    registry.register(registry.putService(service), instanceOf(0, { properties }));
    // Without peers, the registry is read only every few seconds.
    driver().wake();
    await clock.advanceAsync(1_000);
    expect(copies()).toBe(0);
  });
});
