// Tests who gets an address. Above all, an application is never touched if it has the address of a copy.

import { describe, expect, it } from 'vitest';
import { serviceFrom } from '../../codec/service-content.ts';
import { encodeInstance } from './codec.ts';
import { identityFor } from './service-id.ts';
import { copyOf, never, orders, putAll, refOf, site } from './site.fixture.ts';
import { encodeRegistration } from './write-dialects.ts';

describe('an application at the address of a copy', () => {
  it('parks the copy until it leaves, if it registered over gRPC', async () => {
    const { cluster, driver, answering, changes, reported } = await site({});
    await answering();
    const copy = copyOf(1);
    await putAll(driver, [copy]);
    await expect.poll(reported).toHaveLength(1);
    const leave = cluster.connect({ name: 'orders', ip: '10.0.0.1' });
    const missed = () => changes.flatMap(({ removedInstances }) => removedInstances);
    await expect.poll(missed).toMatchObject([{ instanceId: 'copy-1', proof: 'absence' }]);
    await putAll(driver, [copy]);
    expect(cluster.consumed(0, 'orders')).toMatchObject([{ metadata: {} }]);
    leave();
    await expect
      .poll(async () => {
        await driver.renew([refOf(copy)], never);
        return cluster.consumed(0, 'orders').map(({ metadata }) => metadata.sy);
      })
      .toEqual(['copy-1']);
  });

  it('is not replaced when the service of the copy changes', async () => {
    const { cluster, driver, answering } = await site({});
    const copy = encodeInstance(copyOf(1), identityFor(orders, ['default']), undefined);
    const register = async (metadata: string): Promise<void> => {
      const body = new URLSearchParams({ ...encodeRegistration(copy, 'public'), metadata });
      await fetch(`${cluster.urls[0]}/nacos/v1/ns/instance`, { method: 'POST', body });
    };
    await register(JSON.stringify(copy.metadata));
    // Lists go on showing the copy.
    cluster.edit(cluster.consumed(0, 'orders')[0]!);
    await register('{"own":"yes"}');
    await answering();
    const service = { ...serviceFrom(orders, 'orders', undefined, 'sc'), description: 'changed' };
    expect(await driver.updateService(service, 'sc', never)).toMatchObject({ ok: true });
    expect(cluster.consumed(0, 'orders')).toMatchObject([{ metadata: { own: 'yes' } }]);
  });

  it('is neither replaced nor renewed, if it registered over HTTP', async () => {
    const { cluster, driver, answering } = await site({});
    await answering();
    const copy = copyOf(1);
    await putAll(driver, [copy]);
    const form = { serviceName: 'orders', groupName: 'DEFAULT_GROUP', ip: '10.0.0.1', port: '80' };
    const body = new URLSearchParams({ ...form, clusterName: 'DEFAULT', weight: '1' });
    body.set('metadata', '{"own":"yes"}');
    await fetch(`${cluster.urls[0]}/nacos/v1/ns/instance`, { method: 'POST', body });
    expect(await driver.renew([refOf(copy)], never)).toMatchObject({
      value: { missing: [refOf(copy)] },
    });
    await putAll(driver, [{ ...copy, hostName: 'changed' }]);
    expect(await driver.removeInstance(refOf(copy), 'sc', never)).toMatchObject({ ok: true });
    expect(cluster.consumed(0, 'orders')).toMatchObject([{ metadata: { own: 'yes' } }]);
  });

  it('is neither replaced nor removed at a Nacos 3.2, which does not say whose an address is', async () => {
    const { cluster, driver, answering } = await site({ version: 3.2 });
    await answering();
    await putAll(driver, [copyOf(1)]);
    const location = {
      serviceName: 'orders',
      groupName: 'DEFAULT_GROUP',
      ip: '10.0.0.1',
      port: '80',
    };
    const more = { clusterName: 'DEFAULT', weight: '1', metadata: '{"own":"yes"}' };
    const body = new URLSearchParams({ ...location, ...more });
    await fetch(`${cluster.urls[0]}/nacos/v3/client/ns/instance`, { method: 'POST', body });
    await putAll(driver, [copyOf(1, { hostName: 'changed' })]);
    expect(cluster.consumed(0, 'orders')).toMatchObject([{ metadata: { own: 'yes' } }]);
    await driver.removeInstance(refOf(copyOf(1)), 'sc', never);
    expect(cluster.consumed(0, 'orders')).toMatchObject([{ metadata: { own: 'yes' } }]);
  });

  it.each([
    [2, '{"zone":"a"}'],
    [3, '{"zone":"a"}'],
    [2, '{}'],
    [3, '{}'],
  ] as const)(
    'is not taken for a copy that an operator of a Nacos %d has edited there, with metadata %s',
    async (version, metadata) => {
      const { cluster, driver, answering, reported } = await site({ version });
      await answering();
      await putAll(driver, [copyOf(1)]);
      const [copy] = cluster.consumed(0, 'orders');
      cluster.edit(copy!);
      const application = { serviceName: 'orders', groupName: 'DEFAULT_GROUP', ip: '10.0.0.1' };
      const location = { port: '80', weight: '1', clusterName: 'DEFAULT' };
      const body = new URLSearchParams({ ...application, ...location, metadata });
      await fetch(`${cluster.urls[0]}/nacos/v1/ns/instance`, { method: 'POST', body });
      expect(await driver.renew([refOf(copyOf(1))], never)).toMatchObject({
        value: { missing: [refOf(copyOf(1))] },
      });
      expect(await driver.removeInstance(refOf(copyOf(1)), 'sc', never)).toMatchObject({
        ok: true,
      });
      expect(cluster.consumed(0, 'orders')).toMatchObject([{ metadata: JSON.parse(metadata) }]);
      await expect.poll(() => reported().map((each) => each.instanceId)).toContain('10.0.0.1:80');
    },
  );

  it('is found if it registered over gRPC, and an operator has edited the copy', async () => {
    const { cluster, driver, answering, reported } = await site({});
    const copy = encodeInstance(copyOf(1), identityFor(orders, ['default']), undefined);
    const body = new URLSearchParams(encodeRegistration(copy, 'public'));
    await fetch(`${cluster.urls[0]}/nacos/v1/ns/instance`, { method: 'POST', body });
    cluster.edit(cluster.consumed(0, 'orders')[0]!);
    cluster.connect({ name: 'orders', ip: '10.0.0.1', metadata: { zone: 'a' } });
    await answering();
    expect(reported()).toMatchObject([{ instanceId: 'copy-1' }]);
    await driver.removeInstance(refOf(copyOf(1)), 'sc', never);
    await expect.poll(() => reported().map((each) => each.instanceId)).toContain('10.0.0.1:80');
    expect(cluster.consumed(0, 'orders')).toMatchObject([{ metadata: { zone: 'a' } }]);
  });
});

describe('a copy that the server has, but does not list', () => {
  it.each([2, 3, 3.2] as const)(
    'is listed by a Nacos %d once it is written again',
    async (version) => {
      const { cluster, driver, answering } = await site({ version, missesWrites: true });
      await answering();
      await putAll(driver, [copyOf(1)]);
      expect(await driver.readInstance(refOf(copyOf(1)), never)).toEqual({ ok: true });
      cluster.options = { version };
      await putAll(driver, [copyOf(1)]);
      expect(cluster.consumed(0, 'orders')).toMatchObject([{ metadata: { sy: 'copy-1' } }]);
    },
  );
});

describe('two copies with one address', () => {
  const first = copyOf(1);
  const second = copyOf(2, { endpoints: first.endpoints });

  it.each([
    ['has the address', [first, second]],
    ['is parked', [second, first]],
  ])('are both gone if they are removed at once, first the one that %s', async (_which, copies) => {
    const { cluster, driver, answering } = await site({});
    await answering();
    await putAll(driver, [first, second]);
    const removals = copies.map((copy) => driver.removeInstance(refOf(copy), 'sc', never));
    expect(await Promise.all(removals)).toMatchObject([{ ok: true }, { ok: true }]);
    expect(cluster.consumed(0, 'orders')).toEqual([]);
    expect(await driver.readInstance(refOf(second), never)).toEqual({ ok: true });
  });

  it('keep an update of the second that arrives while the first is removed', async () => {
    const { cluster, driver, answering } = await site({});
    await answering();
    await putAll(driver, [first, second]);
    await Promise.all([
      driver.removeInstance(refOf(first), 'sc', never),
      putAll(driver, [{ ...second, hostName: 'changed' }]),
    ]);
    expect(cluster.consumed(0, 'orders')).toMatchObject([{ metadata: { 'sy-h': 'changed' } }]);
  });
});
