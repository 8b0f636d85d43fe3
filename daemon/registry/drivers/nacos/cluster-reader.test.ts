// An application that only one of two servers lists stays for its lease when that server fails.

import { expect, it } from 'vitest';
import { application, timedCluster } from './timed-cluster.fixture.ts';

const leaseMs = 6_000;

async function onlyAt(server: number) {
  const cluster = timedCluster(2);
  const { clock, changes } = cluster;
  const register = (ip: string): void =>
    cluster.write(application('billing', ip), application('billing', ip));
  register('10.0.0.1');
  const metadata = { 'preserved.ip.delete.timeout': String(leaseMs) };
  cluster.keepAt(server, { ...application('orders', '10.0.0.2'), metadata, leaseMs });
  const ids = () => changes.flatMap(({ instances }) => instances.map((each) => each.instanceId));
  const removed = () => changes.flatMap(({ removedInstances }) => removedInstances);
  await clock.advanceAsync(2_000);
  expect(ids().sort()).toEqual(['10.0.0.1:80', '10.0.0.2:80']);
  return { ...cluster, register, ids, removed };
}

it('keeps it for a lease if another server hangs, which holds up no other change', async () => {
  const { clock, freezeOthers, register, ids, removed } = await onlyAt(1);
  freezeOthers();
  register('10.0.0.3');
  await clock.advanceAsync(leaseMs);
  expect(ids()).toContain('10.0.0.3:80');
  expect(removed()).toEqual([]);
  await clock.advanceAsync(20_000);
  expect(removed()).toMatchObject([{ instanceId: '10.0.0.2:80' }]);
});

it('keeps it for a lease if the server in use stops, and then sees it leave', async () => {
  const { clock, failOver, conditions, removed } = await onlyAt(0);
  failOver();
  await clock.advanceAsync(leaseMs);
  expect(removed()).toEqual([]);
  await clock.advanceAsync(20_000);
  expect(removed()).toMatchObject([{ instanceId: '10.0.0.2:80', proof: 'tombstone' }]);
  expect(conditions).not.toContainEqual(expect.objectContaining({ reason: 'waiting-for-owners' }));
});

it('goes on reading while the remaining server is slow to report its state', async () => {
  const { clock, freeze, register, ids } = await onlyAt(0);
  freeze(0, 20_000);
  register('10.0.0.3');
  await clock.advanceAsync(3_000);
  expect(ids()).toContain('10.0.0.3:80');
});
