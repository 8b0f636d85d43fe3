// Tests copies in a cluster, for each version, as consumers see them.

import { afterEach, describe, expect, it } from 'vitest';
import type { Instance, ServiceKey } from '../../model/service.ts';
import { stampInstance } from '../../model/stamp.ts';
import { systemClock } from '../../support/clock.ts';
import { silentLogger } from '../../support/logger.ts';
import { seededRandom } from '../../support/random.ts';
import type { InstanceRef, RegistryChange, RegistryCondition, RegistryDriver } from '../driver.ts';
import { driver as nacosDriver } from './driver.ts';
import { serviceFrom } from '../common/service-content.ts';
import { runInProcess } from '../plugin/in-process.ts';
import { encodeInstance } from './codec.ts';
import {
  startFakeCluster,
  type FakeCluster,
  type FakeClusterOptions,
} from './fake-cluster.fixture.ts';
import { identityFor } from './service-id.ts';
import { encodeRegistration } from './writes.ts';

const limit = { timeout: 20_000 };
const never = new AbortController().signal;
const ending: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of ending.splice(0).reverse()) await end();
});

const orders: ServiceKey = {
  ...{ domain: 'default', project: 'default', environment: '', app: 'default' },
  ...{ name: 'orders', version: '0.0.1' },
};
const refOf = ({ instanceId }: Instance): InstanceRef => ({
  ...{ domain: 'default', project: 'default', serviceId: 'orders', instanceId },
});

function copyOf(id: number, change: Partial<Instance> = {}): Instance {
  const stamp = { originCluster: 'sc', originService: 's', originInstance: `i${id}`, epoch: 1 };
  return {
    ...{ serviceId: 'orders', instanceId: `copy-${id}`, hostName: 'h', status: 'UP', version: '' },
    endpoints: [`rest://10.0.0.${id}:80`],
    properties: stampInstance({}, stamp, undefined),
    ...{ healthCheck: undefined, dataCenterInfo: undefined, ...change },
  };
}

async function site(options: FakeClusterOptions, more: object = {}) {
  const cluster = await startFakeCluster(options);
  ending.push(() => cluster.close());
  const driver = runInProcess(nacosDriver)(
    { addresses: cluster.urls, pollMinMs: 20, pushSubscriptions: 0, ...more },
    { clock: systemClock, random: seededRandom(1), logger: silentLogger },
  );
  ending.push(() => driver.stop());
  const changes: RegistryChange[] = [];
  const conditions: RegistryCondition[] = [];
  driver.start(
    {
      changed: (change) => changes.push(change),
      condition: (condition) => conditions.push(condition),
    },
    { known: 0 },
  );
  const told = (): readonly Instance[] => changes.flatMap(({ instances }) => instances);
  const answering = () => expect.poll(() => conditions.at(-1)?.state, limit).toBe('answering');
  return { cluster, driver, changes, conditions, told, answering };
}

async function putAll(driver: RegistryDriver, copies: readonly Instance[]): Promise<void> {
  for (const copy of copies) {
    expect(await driver.putInstance(orders, copy, never)).toMatchObject({ ok: true });
  }
}

/** Returns how many copies consumers find at each server. */
const found = ({ urls, consumed }: FakeCluster): readonly number[] =>
  urls.map((_url, server) => consumed(server, 'orders').length);

const many = Array.from({ length: 8 }, (_each, index) => copyOf(index + 1));

describe.each([2, 3, 3.2] as const)('a cluster of two Nacos %d servers', (version) => {
  it('has every copy at both servers, and drops those that expire or are removed', async () => {
    const { cluster, driver, answering } = await site({ servers: 2, version });
    await answering();
    await putAll(driver, many);
    expect(found(cluster)).toEqual([8, 8]);
    expect(cluster.consumed(1, 'orders').map((each) => each.cluster)).toContain('DEFAULT');

    cluster.forgetSilent();
    const renewed = await driver.renew(many.slice(0, 5).map(refOf), never);
    expect(renewed).toEqual({ ok: true, value: { missing: [] } });
    cluster.forgetSilent();
    expect(found(cluster)).toEqual([5, 5]);

    await expect
      .poll(async () => driver.removeInstance(refOf(copyOf(1)), 'sc', never), limit)
      .toMatchObject({ ok: true });
    expect(found(cluster)).toEqual([4, 4]);
  });

  it('replaces copies of an earlier syncer without a gap', async () => {
    const { cluster, driver, answering, told } = await site({ servers: 2, version });
    const metadata = JSON.stringify({
      ...{ sy: 'copy-1', 'sy-from': 'sc|s|i1|1', 'sy-h': 'h', 'sy-l': 'push,0,30,3,' },
      ...{ 'preserved.heart.beat.timeout': '120000', 'preserved.ip.delete.timeout': '120000' },
    });
    const form = { serviceName: 'orders', groupName: 'DEFAULT_GROUP', ip: '10.0.0.1', port: '80' };
    const body = new URLSearchParams({ ...form, clusterName: 'syncer-sc', weight: '1', metadata });
    const api = version === 2 ? 'v1/ns' : 'v3/client/ns';
    await fetch(`${cluster.urls[0]}/nacos/${api}/instance`, { method: 'POST', body });
    await answering();
    await expect.poll(told, limit).toHaveLength(1);
    const copy = copyOf(1);
    const renewed = await driver.renew([refOf(copy)], never);
    if (version !== 3.2) expect(renewed).toMatchObject({ value: { missing: [refOf(copy)] } });
    await putAll(driver, [copy]);
    expect(found(cluster)).toEqual([1, 1]);
    expect(cluster.consumed(1, 'orders')).toMatchObject([{ cluster: 'DEFAULT' }]);
  });
});

it('reports a removal soon, even if one of two servers is frozen', async () => {
  const options = { requestTimeoutMs: 60_000 };
  const { cluster, changes, answering, told } = await site({ servers: 2, frozen: 1 }, options);
  await answering();
  const leave = cluster.connect({ name: 'orders', ip: '10.1.0.1' });
  await expect.poll(() => told().length, limit).toBe(1);
  leave();
  const removed = () => changes.flatMap(({ removedInstances }) => removedInstances);
  await expect.poll(() => removed().length, limit).toBe(1);
  cluster.connect({ name: 'orders', ip: '10.1.0.2' });
  await expect.poll(() => told().length, limit).toBe(2);
});

describe('two servers behind one address', () => {
  it('do not remove an application that the second one does not know yet', async () => {
    const options = { servers: 2, balanced: true, lagMs: 700 };
    const { cluster, driver, answering, changes, told, conditions } = await site(options);
    await answering();
    await expect.poll(() => driver.facts().version, limit).toBe('3.0');
    const leaving = [1, 2, 3].map((id) => cluster.connect({ name: 'orders', ip: `10.0.0.${id}` }));
    await expect.poll(() => told().length, limit).toBe(3);
    await new Promise((resolve) => setTimeout(resolve, 1_500));
    expect(changes.flatMap(({ removedInstances }) => removedInstances)).toEqual([]);
    expect(conditions.at(-1)).toEqual({ state: 'answering' });
    leaving[0]?.();
    await expect
      .poll(() => changes.flatMap(({ removedInstances }) => removedInstances), limit)
      .toMatchObject([{ instanceId: '10.0.0.1:80', proof: 'tombstone' }]);
  });
});

describe('a Nacos whose version changes while the syncer runs', () => {
  it.each([
    [2, 3],
    [3, 3.2],
    [3, 2],
  ] as const)('is read and written after a change from %d to %d', async (before, after) => {
    const { cluster, driver, answering, conditions, told } = await site({ version: before });
    await answering();
    await putAll(driver, [copyOf(1)]);
    cluster.options = { version: after };
    await putAll(driver, [copyOf(2)]);
    cluster.connect({ name: 'orders', ip: '10.0.0.9' });
    await expect.poll(() => told().map((each) => each.instanceId), limit).toContain('10.0.0.9:80');
    expect(found(cluster)).toEqual([3]);
    expect(conditions).not.toContainEqual(expect.objectContaining({ reason: 'bad-answer' }));
  });
});

describe('an application at the address of a copy', () => {
  it('makes the copy stand aside until it leaves, if it registered over gRPC', async () => {
    const { cluster, driver, answering, changes, told } = await site({});
    await answering();
    const copy = copyOf(1);
    await putAll(driver, [copy]);
    await expect.poll(told, limit).toHaveLength(1);
    const leave = cluster.connect({ name: 'orders', ip: '10.0.0.1' });
    const missed = () => changes.flatMap(({ removedInstances }) => removedInstances);
    await expect.poll(missed, limit).toMatchObject([{ instanceId: 'copy-1', proof: 'absence' }]);
    await putAll(driver, [copy]);
    expect(cluster.consumed(0, 'orders')).toMatchObject([{ metadata: {} }]);
    leave();
    await expect
      .poll(async () => {
        await driver.renew([refOf(copy)], never);
        return cluster.consumed(0, 'orders').map(({ metadata }) => metadata.sy);
      }, limit)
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
    const place = { serviceName: 'orders', groupName: 'DEFAULT_GROUP', ip: '10.0.0.1', port: '80' };
    const more = { clusterName: 'DEFAULT', weight: '1', metadata: '{"own":"yes"}' };
    const body = new URLSearchParams({ ...place, ...more });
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
      const { cluster, driver, answering, told } = await site({ version });
      await answering();
      await putAll(driver, [copyOf(1)]);
      const [copy] = cluster.consumed(0, 'orders');
      cluster.edit(copy!);
      const application = { serviceName: 'orders', groupName: 'DEFAULT_GROUP', ip: '10.0.0.1' };
      const place = { port: '80', weight: '1', clusterName: 'DEFAULT' };
      const body = new URLSearchParams({ ...application, ...place, metadata });
      await fetch(`${cluster.urls[0]}/nacos/v1/ns/instance`, { method: 'POST', body });
      expect(await driver.renew([refOf(copyOf(1))], never)).toMatchObject({
        value: { missing: [refOf(copyOf(1))] },
      });
      expect(await driver.removeInstance(refOf(copyOf(1)), 'sc', never)).toMatchObject({
        ok: true,
      });
      expect(cluster.consumed(0, 'orders')).toMatchObject([{ metadata: JSON.parse(metadata) }]);
      await expect
        .poll(() => told().map((each) => each.instanceId), limit)
        .toContain('10.0.0.1:80');
    },
  );

  it('is found if it registered over gRPC, and an operator has edited the copy', async () => {
    const { cluster, driver, answering, told } = await site({});
    const copy = encodeInstance(copyOf(1), identityFor(orders, ['default']), undefined);
    const body = new URLSearchParams(encodeRegistration(copy, 'public'));
    await fetch(`${cluster.urls[0]}/nacos/v1/ns/instance`, { method: 'POST', body });
    cluster.edit(cluster.consumed(0, 'orders')[0]!);
    cluster.connect({ name: 'orders', ip: '10.0.0.1', metadata: { zone: 'a' } });
    await answering();
    expect(told()).toMatchObject([{ instanceId: 'copy-1' }]);
    await driver.removeInstance(refOf(copyOf(1)), 'sc', never);
    await expect.poll(() => told().map((each) => each.instanceId), limit).toContain('10.0.0.1:80');
    expect(cluster.consumed(0, 'orders')).toMatchObject([{ metadata: { zone: 'a' } }]);
  });
});

it('hides a copy again if a server has brought back its older content a moment after the write', async () => {
  const { cluster, driver, answering } = await site({ servers: 2 });
  await answering();
  const [up, down] = [copyOf(1), copyOf(1, { status: 'DOWN' })];
  await putAll(driver, [up, down]);
  const older = encodeInstance(up, identityFor(orders, ['default']), undefined);
  const body = new URLSearchParams(encodeRegistration(older, 'public'));
  await fetch(`${cluster.urls[0]}/nacos/v1/ns/instance`, { method: 'POST', body });
  expect(found(cluster)).toEqual([1, 1]);
  await putAll(driver, [down]);
  expect(found(cluster)).toEqual([0, 0]);
});

it('hides a copy that is out of service, even if an operator has edited it before', async () => {
  const { cluster, driver, answering } = await site({});
  await answering();
  await putAll(driver, [copyOf(1)]);
  cluster.edit({ ...cluster.consumed(0, 'orders')[0]!, weight: 2 });
  await putAll(driver, [copyOf(1, { status: 'OUTOFSERVICE' })]);
  expect(cluster.consumed(0, 'orders')).toEqual([]);
  await putAll(driver, [copyOf(1)]);
  expect(cluster.consumed(0, 'orders')).toMatchObject([{ cluster: 'DEFAULT' }]);
});

it('does not consider a copy removed if its own server does not know it yet after a restart', async () => {
  const { cluster, driver, answering } = await site({ servers: 2 });
  await answering();
  await putAll(driver, many);
  const learn = cluster.restart(1);
  const removeAll = async () =>
    Promise.all(many.map((copy) => driver.removeInstance(refOf(copy), 'sc', never)));
  const first = await removeAll();
  expect(first.some(({ ok }) => !ok)).toBe(true);
  learn();
  expect((await removeAll()).every(({ ok }) => ok)).toBe(true);
  expect(found(cluster)).toEqual([0, 0]);
});

it('removes a copy even if its own server never learns of it', async () => {
  const { cluster, driver, answering } = await site({ servers: 2 });
  await answering();
  await putAll(driver, many);
  cluster.restart(1);
  const removeAll = async () =>
    Promise.all(many.map((copy) => driver.removeInstance(refOf(copy), 'sc', never)));
  expect((await removeAll()).some(({ ok }) => !ok)).toBe(true);
  await expect.poll(async () => (await removeAll()).every(({ ok }) => ok), limit).toBe(true);
  expect(found(cluster)).toEqual([0, 0]);
});

it('removes copies that only a server which missed their removal still lists, but not one that is back', async () => {
  const { cluster, driver, answering } = await site({ servers: 2 });
  await answering();
  await putAll(driver, many);
  const learnt = cluster.consumed(1, 'orders');
  for (const copy of many) await driver.removeInstance(refOf(copy), 'sc', never);
  await putAll(driver, [copyOf(1)]);
  for (const copy of learnt) cluster.keepAt(1, copy);
  expect(found(cluster)).toEqual([1, 8]);
  await expect.poll(() => found(cluster), limit).toEqual([1, 1]);
  expect(cluster.consumed(1, 'orders')).toMatchObject([{ ip: '10.0.0.1' }]);
});

it('reports a removed copy again if a server that missed the removal restores it', async () => {
  const { cluster, driver, answering, told } = await site({ servers: 2 });
  await answering();
  const [copy] = many;
  await putAll(driver, [copy!]);
  await expect.poll(told, limit).toHaveLength(1);
  cluster.options = { ...cluster.options, keepsRemoved: true };
  expect(await driver.removeInstance(refOf(copy!), 'sc', never)).toMatchObject({ ok: true });
  await expect.poll(told, limit).toHaveLength(2);
});

describe('the configuration of a Nacos', () => {
  it('reports an address where no Nacos answers', async () => {
    const { conditions } = await site({ contextPath: '/elsewhere' });
    await expect
      .poll(() => conditions.at(-1), limit)
      .toMatchObject({ detail: expect.stringContaining('no Nacos answers here') as unknown });
  });

  it('reports a missing login', async () => {
    const { conditions } = await site({ refuse: () => 403 });
    await expect
      .poll(() => conditions.at(-1), limit)
      .toMatchObject({
        reason: 'refused-rights',
        detail: expect.stringContaining('give registry.credentials.account') as unknown,
      });
  });

  it('reports an instance without weight as out of service', async () => {
    const { cluster, told } = await site({});
    cluster.connect({ name: 'orders', ip: '10.0.0.1', weight: 0 });
    await expect.poll(told, limit).toMatchObject([{ status: 'OUTOFSERVICE' }]);
  });

  it.each(['', '/nacos'])(
    'finds the context path %j if the configured address has none',
    async (path) => {
      const { cluster, driver, answering, told } = await site({ contextPath: path });
      cluster.connect({ name: 'orders', ip: '10.0.0.1' });
      await answering();
      expect(told()).toHaveLength(1);
      await putAll(driver, [copyOf(2)]);
      expect(found(cluster)).toEqual([2]);
    },
  );

  it.each([
    ['dev', "'dev' is the name of a namespace; give its id, which is '4f2e'"],
    ['typo', "no namespace has the id 'typo', and nothing is registered there; there are 4f2e"],
  ])('reports the invalid namespace id %s, and names the valid ones', async (namespace, said) => {
    const { conditions, changes } = await site(
      { namespaces: { public: '', dev: '4f2e' } },
      { namespace },
    );
    await expect
      .poll(() => conditions.at(-1), limit)
      .toMatchObject({ state: 'unknown', detail: expect.stringContaining(said) as unknown });
    expect(changes).toEqual([]);
  });

  it('accepts a namespace that was never created once applications have used it', async () => {
    const { cluster, answering, changes } = await site(
      { namespaces: { public: '' } },
      { namespace: 'wild' },
    );
    const leave = cluster.connect({ name: 'orders', ip: '10.0.0.1', namespace: 'wild' });
    await answering();
    leave();
    const removed = () => changes.flatMap(({ removedInstances }) => removedInstances);
    await expect.poll(removed, limit).toHaveLength(1);
  });

  it('requires only the right to read and write one namespace', async () => {
    const { cluster, driver, answering } = await site(
      {
        namespaces: { dev: 'dev' },
        refuse: ({ path, form }) =>
          /\/ns\/(service\/list|instance)/.test(path) && form.get('namespaceId') === 'dev'
            ? undefined
            : 403,
      },
      { namespace: 'dev' },
    );
    await answering();
    await putAll(driver, [copyOf(1)]);
    expect(await driver.renew([refOf(copyOf(1))], never)).toMatchObject({ value: { missing: [] } });
    expect(found(cluster)).toEqual([1]);
  });
});

describe('an application that only another server of the cluster lists', () => {
  const lease = { 'preserved.ip.delete.timeout': '6000' };
  const withApplication = async () => {
    const { cluster, changes, ...rest } = await site({ servers: 2 });
    cluster.connect({ name: 'billing', ip: '10.0.0.1' });
    const leave = cluster.keepAt(1, { name: 'orders', ip: '10.0.0.2', metadata: lease });
    const ids = () => rest.told().map(({ instanceId }) => instanceId);
    await expect.poll(ids, limit).toContain('10.0.0.2:80');
    const removed = () => changes.flatMap(({ removedInstances }) => removedInstances);
    return { ...rest, cluster, leave, ids, removed };
  };

  it('is reported, and so is its end, while the registry counts as answering', async () => {
    const { driver, conditions, leave, removed } = await withApplication();
    await expect.poll(() => driver.facts().findings['only-at-other-servers'], limit).toBe('1');
    leave();
    await expect.poll(removed, limit).toMatchObject([{ proof: 'tombstone' }]);
    expect(conditions.map(({ state }) => state)).toEqual(['unknown', 'answering']);
  });

  it('stays for a lease if that server hangs, which holds up no other change', async () => {
    const { cluster, ids, removed } = await withApplication();
    cluster.options = { ...cluster.options, frozen: 1 };
    const frozenMs = performance.now();
    cluster.connect({ name: 'billing', ip: '10.0.0.3' });
    await expect.poll(ids, limit).toContain('10.0.0.3:80');
    await expect.poll(removed, limit).toMatchObject([{ instanceId: '10.0.0.2:80' }]);
    expect(performance.now() - frozenMs).toBeGreaterThan(6_000);
  });
});
