// The rules for removals, as they apply to the answers of a ServiceCenter.

import { describe, expect, it } from 'vitest';
import { stampInstance } from '../../../model/stamp.ts';
import { FakeRegistry, ids } from './fake-registry.fixture.ts';

const tenant = { domain: 'default', project: 'default' };
const healthCheck = { mode: 'push', interval: 5, times: 3 };
const stamp = { originCluster: 'b', originService: 's', originInstance: 'i', epoch: 1 };
const { signal } = new AbortController();
const times = (count: number, proof: string): string[] => new Array<string>(count).fill(proof);

/** A registry with one service, whose instances have a lease of 20 s. */
async function started(count: number, copies = 0): Promise<FakeRegistry> {
  const registry = new FakeRegistry();
  registry.register('s', ids('i', count), { healthCheck });
  const properties = stampInstance({}, stamp, undefined);
  registry.register('s', ids('copy', copies), { healthCheck, properties });
  await registry.start();
  return registry;
}

/** Restarts the registry, which loses these instances and its newest registration. */
async function restartWithout(registry: FakeRegistry, lost: readonly string[]): Promise<void> {
  registry.register('other', ['newest'], { healthCheck });
  await registry.pass(2_000);
  registry.interrupt();
  registry.deregister('other', ['newest']);
  registry.deregister('s', lost);
  await registry.pass(1_000);
}

async function removeCopies(registry: FakeRegistry, count: number): Promise<void> {
  for (const instanceId of ids('copy', count)) {
    const ref = { ...tenant, serviceId: 's', instanceId };
    expect(await registry.driver.removeInstance(ref, 'b', signal)).toMatchObject({ ok: true });
  }
}

describe('removals', () => {
  it('reports the removal of one instance at once, as a tombstone', async () => {
    const registry = await started(10);
    registry.deregister('s', ['i3']);
    await registry.pass(200);
    expect(registry.changes.flatMap(({ removedInstances }) => removedInstances)).toEqual([
      { ...tenant, serviceId: 's', instanceId: 'i3', proof: 'tombstone' },
    ]);
    expect(registry.states).toEqual(['starting', 'answering']);
  });

  it('removes nothing that the confirmation read still contains, and reads the name again', async () => {
    const registry = await started(10);
    registry.findsLack = new Set(ids('i', 9));
    await registry.pass(500);
    registry.calls.length = 0;
    await registry.pass(60_000);
    expect(registry.removed('s')).toEqual([]);
    const finds = registry.calls.filter(({ path }) => path.includes('type=query'));
    expect(finds.length).toBeGreaterThan(0);
    expect(finds.every(({ body }) => String(body).includes('"rev":"0"'))).toBe(true);
  });

  it('removes nothing while the confirmation read is not answered', async () => {
    const registry = await started(10);
    registry.refuses = (path) => (path.includes('/s/instances') ? 429 : undefined);
    registry.deregister('s', ['i3']);
    await registry.pass(1_000);
    expect(registry.removed('s')).toEqual([]);
    expect(registry.condition).toMatchObject({ reason: 'server-error' });
    registry.refuses = () => undefined;
    await registry.pass(2_000);
    expect(registry.removed('s')).toHaveLength(1);
  });

  it('holds what a restart may have lost, until it returns', async () => {
    const registry = await started(10);
    await restartWithout(registry, ['i3']);
    expect(registry.removed('s')).toEqual([]);
    expect(registry.condition).toMatchObject({ reason: 'waiting-for-owners' });
    registry.register('s', ['i3'], { healthCheck });
    await registry.pass(60_000);
    expect(registry.removed('s')).toEqual([]);
    expect(registry.condition).toEqual({ state: 'answering' });
  });

  it('reads once more before it reports an absence after waiting', async () => {
    const registry = await started(10);
    await restartWithout(registry, ['i3', 'i4']);
    // One has returned, but no find shows that.
    registry.findsLack = new Set(['i4']);
    registry.register('s', ['i4'], { healthCheck });
    await registry.pass(25_000);
    const removed = registry.changes.flatMap(({ removedInstances }) => removedInstances);
    expect(removed.filter(({ serviceId }) => serviceId === 's')).toEqual([
      { ...tenant, serviceId: 's', instanceId: 'i3', proof: 'absence' },
    ]);
  });

  it('holds the loss of most instances until the totals agree, even if they leave one after the other', async () => {
    const registry = await started(20);
    for (const id of ids('i', 20)) {
      registry.deregister('s', [id]);
      await registry.pass(200);
    }
    expect(registry.removed('s')).toEqual(times(10, 'tombstone'));
    expect(registry.condition).toMatchObject({
      reason: 'suspicious-loss',
      missing: { instances: 10 },
    });
    registry.extraInTotals = 10;
    await registry.pass(30_000);
    expect(registry.removed('s')).toHaveLength(10);
    registry.extraInTotals = 0;
    await registry.pass(500);
    expect(registry.removed('s').slice(10)).toEqual(times(10, 'absence'));
  });

  it('does not count our own removals as losses', async () => {
    const registry = await started(4, 6);
    await removeCopies(registry, 6);
    registry.deregister('s', ['i0', 'i1']);
    await registry.pass(500);
    expect(registry.removed('s')).toEqual(times(8, 'tombstone'));
    expect(registry.states).toEqual(['starting', 'answering']);
  });

  it('counts instances that returned after our removal, and disappeared much later', async () => {
    const registry = await started(0, 10);
    const instances = registry.services.get('s')!.instances;
    const before = [...instances];
    await removeCopies(registry, 10);
    for (const [id, instance] of before) instances.set(id, instance);
    await registry.pass(60_000);
    instances.clear();
    await registry.pass(500);
    expect(registry.removed('s')).toEqual([]);
    expect(registry.condition).toMatchObject({
      reason: 'suspicious-loss',
      missing: { instances: 10 },
    });
  });

  it('treats a loss as a restart of applications if as many instances are new', async () => {
    const registry = await started(20);
    registry.deregister('s', ids('i', 20));
    await registry.pass(1_000);
    registry.register('s', ids('new', 19), { healthCheck });
    await registry.pass(1_000);
    expect(registry.removed('s')).toEqual([]);
    registry.register('s', ['last'], { healthCheck });
    await registry.pass(500);
    expect(registry.removed('s')).toEqual(times(20, 'tombstone'));
  });

  it('reports removals at once if the lease could not have ended yet, because they were deregistered', async () => {
    const registry = await started(2);
    registry.register('s', ids('young', 20), { healthCheck });
    await registry.pass(10_000);
    registry.deregister('s', ids('young', 20));
    await registry.pass(200);
    expect(registry.removed('s')).toEqual(times(20, 'tombstone'));
    expect(registry.states).toEqual(['starting', 'answering']);
  });

  it('removes a service only after its last instance', async () => {
    const registry = await started(2);
    const removedServices = () => registry.changes.flatMap((change) => change.removedServices);
    registry.addService('other');
    await registry.pass(2_000);
    registry.hiddenServices.add('s');
    registry.deregister('s', ['i0']);
    await registry.pass(1_000);
    expect([registry.removed('s'), removedServices()]).toEqual([['tombstone'], []]);
    registry.services.delete('s');
    await registry.pass(1_000);
    expect(registry.removed('s')).toEqual(times(2, 'tombstone'));
    expect(removedServices()).toEqual([{ ...tenant, serviceId: 's', proof: 'tombstone' }]);
  });

  it('finds a name until its last version is removed, and again when it returns', async () => {
    const registry = new FakeRegistry();
    registry.addService('other');
    for (const version of ['1', '2'])
      registry.addService(version, { serviceName: 'orders', version });
    await registry.start();
    const isFound = async (): Promise<boolean> => {
      await registry.pass(1_000);
      return String(registry.calls.findLast(({ body }) => body)?.body).includes('orders');
    };
    registry.services.delete('1');
    expect(await isFound()).toBe(true);
    registry.services.delete('2');
    expect(await isFound()).toBe(false);
    registry.addService('2', { serviceName: 'orders', version: '2' });
    registry.register('2', ['i']);
    expect([await isFound(), registry.reported('2')]).toEqual([true, ['i']]);
  });

  it('keeps the newest registrations as markers', async () => {
    const registry = new FakeRegistry();
    registry.register('s', ['i'], { timestamp: '100' });
    await registry.start();
    expect(registry.driver.witnesses?.()).toEqual(['100 s/i']);
    registry.register('s', ['i'], { timestamp: '200' });
    await registry.pass(500);
    expect(registry.driver.witnesses?.()).toEqual(['200 s/i']);
    registry.deregister('s', ['i']);
    await registry.pass(500);
    expect(registry.driver.witnesses?.()).toEqual([]);
  });
});
