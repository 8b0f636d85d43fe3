// The snapshot feed and the guard of external drivers report the canary, and keep it out of their decisions.

import { describe, expect, it } from 'vitest';
import { canaryKey } from '../../model/canary.ts';
import type { Instance, Service } from '../../model/service.ts';
import { stampInstance, stampKeys, stampService } from '../../model/stamp.ts';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { RegistryChange, RegistryCondition, RegistryMemory } from '../driver.ts';
import { createRemovalGuard } from '../plugin/removal-guard.ts';
import { createSnapshotFeed } from './snapshot-feed.ts';

const tenant = { domain: 'd', project: 'p' };
const orders = { ...tenant, serviceId: 's', name: 'orders', properties: {} } as Service;
const canaryService = {
  ...orders,
  ...canaryKey,
  serviceId: 'c',
  properties: stampService({}, 'b'),
};
const native = (id: number): Instance => ({
  serviceId: 's',
  instanceId: `i${id}`,
  endpoints: [],
  hostName: '',
  status: 'UP',
  properties: {},
  healthCheck: undefined,
  dataCenterInfo: undefined,
  version: '',
});
const natives = (count: number): Instance[] => Array.from({ length: count }, (_, id) => native(id));
const canaries = ['b', 'c', 'd'].map((originCluster) => {
  const stamp = { originCluster, originService: 's', originInstance: 'a', epoch: 1 };
  const properties = stampInstance({ [stampKeys.canary]: '1' }, stamp, undefined);
  return { ...native(0), serviceId: 'c', instanceId: originCluster, properties };
});

describe('the snapshot feed', () => {
  function start(memory?: RegistryMemory) {
    const clock = new VirtualClock();
    const seen = { changes: [] as RegistryChange[], conditions: [] as RegistryCondition[] };
    const feed = createSnapshotFeed({
      clock,
      logger: silentLogger,
      ownersWaitMs: 60_000,
      address: () => '',
      again: () => undefined,
    });
    feed.start(
      {
        changed: (change) => seen.changes.push(change),
        condition: (condition) => seen.conditions.push(condition),
      },
      memory,
    );
    const read = (instances: readonly Instance[]): RegistryCondition | undefined => {
      const services = instances.length > 0 ? [orders, canaryService] : [canaryService];
      for (let round = 0; round < 3; round += 1) {
        clock.advance(500);
        feed.seen({
          services,
          instances: [...instances, ...canaries],
          registered: ({ instanceId }) => `@${/\d+/.exec(instanceId)?.[0] ?? 99}`,
        });
      }
      return seen.conditions.at(-1);
    };
    const proofs = () =>
      seen.changes.flatMap((each) => each.removedInstances).map((each) => each.proof);
    return { feed, read, proofs, changes: seen.changes };
  }

  it('does not let canaries make a loss look small', () => {
    const { read, proofs } = start();
    read(natives(8));
    expect(read(natives(3))).toMatchObject({
      reason: 'suspicious-loss',
      missing: { instances: 5 },
    });
    expect(proofs()).toEqual([]);
  });

  it('takes a registry with only canaries for empty, and none of them for a marker', () => {
    const { feed, read, changes } = start({ known: 4, witnesses: ['@99 c/b'] });
    expect(read([])).toMatchObject({ reason: 'suspicious-loss' });
    expect(changes[0]?.instances).toEqual(canaries);
    expect([changes[0]?.kept, feed.witnesses()]).toEqual([undefined, []]);
  });

  it('proves no removal if the newest registrations are missing after an interruption', () => {
    const { feed, read, proofs } = start();
    read(natives(10));
    feed.failed({ reason: 'unreachable', detail: '', interrupts: true });
    expect(read(natives(8))).toMatchObject({ reason: 'waiting-for-owners' });
    expect(proofs()).toEqual([]);
    feed.stopWaiting();
    expect(read(natives(8))).toEqual({ state: 'answering' });
    expect(proofs()).toEqual(['absence', 'absence']);
  });
});

it('the guard of an external driver does not hold a canary, and lets a person end the wait', () => {
  const guard = createRemovalGuard();
  const nothing = { removedInstances: [], removedServices: [], seenAtMs: 0 };
  const start = { nowMs: 0, complete: true, unknownSinceMs: 0 };
  const services = [orders, canaryService];
  guard.take({ ...nothing, services, instances: [...natives(2), ...canaries] }, start);
  guard.take({ ...nothing, services: [orders], instances: natives(1) }, start);
  expect([guard.size, guard.held()]).toMatchObject([3, { instances: 1, services: 0 }]);
  expect(guard.due(1)).toEqual([]);
  guard.stopWaiting(1);
  expect(guard.due(1)).toMatchObject([{ instanceId: 'i1' }]);
});
