// A load balancer changes to another Nacos, and the account may not list the servers.

import { expect, it, onTestFinished } from 'vitest';
import { copyOf, never, orders } from './site.fixture.ts';
import { application, timedCluster } from './timed-cluster.fixture.ts';

it.each([
  ['a poll', false],
  ['the read of a pushed service', true],
])('holds an application that %s misses, because our copy is gone too', async (_, isPushed) => {
  const { clock, driver, write, registered, changes, conditions, unsubscribe } = timedCluster(1);
  onTestFinished(() => driver.stop());
  const billing = application('billing', '10.1.0.1');
  write(billing, billing);
  await clock.advanceAsync(1_000);
  await Promise.all([driver.putInstance(orders, copyOf(1), never), clock.advanceAsync(7_000)]);

  unsubscribe(isPushed ? [billing] : []);
  for (const each of [...registered.values()]) write(each);
  const other = application('stock', '10.2.0.1');
  write(other, other);
  await clock.advanceAsync(10_000);
  const removed = changes.flatMap(({ removedInstances }) => removedInstances);
  expect(removed.map(({ instanceId }) => instanceId)).toEqual([copyOf(1).instanceId]);
  expect(conditions.at(-1)).toMatchObject({ reason: 'waiting-for-owners' });
});
