// Tests how the driver reacts to pushes, with fake servers for HTTP and gRPC.

import { afterEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../support/clock.ts';
import { silentLogger } from '../../../support/logger.ts';
import { seededRandom } from '../../../support/random.ts';
import type { RegistryChange } from '../../driver.ts';
import { driver as nacosDriver } from './index.ts';
import { runInProcess } from '../../plugin/in-process.ts';
import { startFakeCluster, type FakeClusterOptions } from './fake-cluster.fixture.ts';
import { pushOf, startFakeNacos } from './push/fake-nacos.fixture.ts';

const ending: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of ending.splice(0).reverse()) await end();
});

/**
 * Starts a driver with a server that pushes, and lists `orders` at 10.0.0.1 and `billing` at
 * 10.0.0.2.
 */
async function world(options: FakeClusterOptions = {}) {
  const pushing = await startFakeNacos();
  ending.push(() => pushing.close());
  const nacos = await startFakeCluster(options);
  ending.push(() => nacos.close());
  const leave = nacos.connect({ name: 'orders', ip: '10.0.0.1' });
  nacos.connect({ name: 'billing', ip: '10.0.0.2' });
  const driver = runInProcess(nacosDriver)(
    {
      addresses: nacos.urls,
      pushSubscriptions: 10,
      pollMinMs: 50,
      pushPortOffset: pushing.port - Number(new URL(nacos.urls[0] ?? '').port),
    },
    { clock: systemClock, random: seededRandom(1), logger: silentLogger },
  );
  ending.push(() => driver.stop());
  const changes: RegistryChange[] = [];
  driver.start(
    { changed: (change) => changes.push(change), condition: () => undefined },
    { known: 0 },
  );
  const reported = (): readonly string[] =>
    changes.flatMap(({ instances }) =>
      instances.map(({ serviceId, instanceId }) => `${serviceId}/${instanceId}`),
    );
  const removed = (): RegistryChange['removedInstances'] =>
    changes.flatMap(({ removedInstances }) => removedInstances);
  // From now on, polls only count instances, and the next full read is half a minute away.
  await expect.poll(() => driver.facts().intervalMs).toBe(500);
  return { driver, nacos, pushing, leave, reported, removed };
}

describe('a server that pushes its changes', () => {
  it('causes a read of the changed service only', async () => {
    const { reported, removed, pushing, nacos, leave } = await world();
    const before = nacos.calls.length;
    // Replace the instance, so that the number of instances stays the same.
    leave();
    nacos.connect({ name: 'orders', ip: '10.0.0.3' });
    pushing.send(pushOf('orders'));
    await expect.poll(reported).toContain('orders/10.0.0.3:80');
    await expect.poll(removed).toMatchObject([{ instanceId: '10.0.0.1:80', proof: 'tombstone' }]);
    const read = nacos.calls
      .slice(before)
      .filter(({ form }) => form.get('withInstances') === 'true')
      .map(({ form }) => form.get('serviceNameParam'));
    expect(read).not.toContain('billing');
  });

  it('pushes an empty list: nothing is removed while the registry lists it', async () => {
    const { removed, pushing, nacos } = await world();
    const before = nacos.calls.length;
    pushing.send(pushOf('orders', []));
    const reads = (): number =>
      nacos.calls.slice(before).filter(({ form }) => form.get('withInstances') === 'true').length;
    await expect.poll(reads).toBeGreaterThan(0);
    await expect.poll(() => nacos.calls.length).toBeGreaterThan(before + 3);
    expect(removed()).toEqual([]);
  });

  it('does not push new services and instances: their numbers show them', async () => {
    const { reported, nacos } = await world();
    nacos.connect({ name: 'shipping', ip: '10.0.0.5' });
    await expect.poll(reported).toContain('shipping/10.0.0.5:80');
    nacos.connect({ name: 'orders', ip: '10.0.0.4' });
    await expect.poll(reported).toContain('orders/10.0.0.4:80');
  });

  it('may know them before the one that lists them behind the same address: that is asked again', async () => {
    const { reported, pushing, nacos } = await world({ servers: 2, balanced: true });
    const [orders] = nacos.consumed(0, 'orders');
    pushing.send(pushOf('orders'));
    await new Promise((resolve) => setTimeout(resolve, 500));
    nacos.edit({ ...orders!, metadata: { zone: 'b' } });
    await expect
      .poll(() => reported().filter((each) => each === 'orders/10.0.0.1:80').length)
      .toBe(2);
  });

  it('is read completely again when it stops pushing', async () => {
    const { driver, nacos, pushing, removed, reported, leave } = await world();
    pushing.close();
    await expect.poll(() => driver.facts().intervalMs).toBeLessThan(500);
    leave();
    nacos.connect({ name: 'orders', ip: '10.0.0.3' });
    await expect.poll(reported).toContain('orders/10.0.0.3:80');
    await expect.poll(() => removed().length).toBe(1);
  });
});
