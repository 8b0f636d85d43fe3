// Tests copies in a cluster, for each version, as consumers see them.

import { describe, expect, it } from 'vitest';
import { fenced } from '../../background-writes.fixture.ts';
import { encodeInstance } from './codec.ts';
import { identityFor } from './service-id.ts';
import { copyOf, found, never, orders, putAll, refOf, site } from './site.fixture.ts';
import { replicationLagMs } from './cluster-reader.ts';
import { encodeRegistration } from './write-dialects.ts';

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
      .poll(async () => driver.removeInstance(refOf(copyOf(1)), 'sc', never))
      .toMatchObject({ ok: true });
    expect(found(cluster)).toEqual([4, 4]);
  });

  it('replaces copies of an earlier syncer without a gap', async () => {
    const { cluster, driver, answering, reported } = await site({ servers: 2, version });
    const metadata = JSON.stringify({
      sy: 'copy-1',
      'sy-from': 'sc|s|i1|1',
      'sy-h': 'h',
      'sy-l': 'push,0,30,3,',
      'preserved.heart.beat.timeout': '120000',
      'preserved.ip.delete.timeout': '120000',
    });
    const form = { serviceName: 'orders', groupName: 'DEFAULT_GROUP', ip: '10.0.0.1', port: '80' };
    const body = new URLSearchParams({ ...form, clusterName: 'syncer-sc', weight: '1', metadata });
    const api = version === 2 ? 'v1/ns' : 'v3/client/ns';
    await fetch(`${cluster.urls[0]}/nacos/${api}/instance`, { method: 'POST', body });
    await answering();
    await expect.poll(reported).toHaveLength(1);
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
  const { cluster, removed, answering, reported } = await site({ servers: 2, frozen: 1 }, options);
  await answering();
  const leave = cluster.connect({ name: 'orders', ip: '10.1.0.1' });
  await expect.poll(() => reported().length).toBe(1);
  leave();
  await expect.poll(() => removed().length).toBe(1);
  cluster.connect({ name: 'orders', ip: '10.1.0.2' });
  await expect.poll(() => reported().length).toBe(2);
});

describe('servers behind one address', () => {
  it('do not remove an application that the second one does not know yet', async () => {
    const options = { servers: 2, balanced: true, lagMs: 700 };
    const { cluster, driver, answering, removed, reported, conditions } = await site(options);
    await answering();
    await expect.poll(() => driver.facts().version).toBe('3.0');
    const leaving = [1, 2, 3].map((id) => cluster.connect({ name: 'orders', ip: `10.0.0.${id}` }));
    await expect.poll(() => reported().length).toBe(3);
    await new Promise((resolve) => setTimeout(resolve, 1_500));
    expect(removed()).toEqual([]);
    expect(conditions.at(-1)).toEqual({ state: 'answering' });
    leaving[0]?.();
    await expect.poll(removed).toMatchObject([{ instanceId: '10.0.0.1:80', proof: 'tombstone' }]);
  });

  it('keep an application that only one of them ever knows, until it leaves', async () => {
    const { cluster, removed, reported, conditions } = await site({ servers: 3, balanced: true });
    cluster.connect({ name: 'orders', ip: '10.0.0.1' });
    const leave = cluster.keepAt(1, { name: 'orders', ip: '10.0.0.2' });
    await expect.poll(reported).toHaveLength(2);
    await new Promise((resolve) => setTimeout(resolve, replicationLagMs + 2_000));
    expect(removed()).toEqual([]);
    expect(conditions.at(-1)).toEqual({ state: 'answering' });
    leave();
    await expect.poll(removed).toMatchObject([{ instanceId: '10.0.0.2:80' }]);
  });
});

describe('a Nacos whose version changes while the syncer runs', () => {
  it.each([
    [2, 3],
    [3, 3.2],
    [3, 2],
  ] as const)('is read and written after a change from %d to %d', async (before, after) => {
    const { cluster, driver, answering, conditions, reported } = await site({ version: before });
    await answering();
    await putAll(driver, [copyOf(1)]);
    cluster.options = { version: after };
    await putAll(driver, [copyOf(2)]);
    cluster.connect({ name: 'orders', ip: '10.0.0.9' });
    await expect.poll(() => reported().map((each) => each.instanceId)).toContain('10.0.0.9:80');
    expect(found(cluster)).toEqual([3]);
    expect(conditions).not.toContainEqual(expect.objectContaining({ reason: 'bad-answer' }));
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
  await expect.poll(async () => (await removeAll()).every(({ ok }) => ok)).toBe(true);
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
  await expect.poll(() => found(cluster)).toEqual([1, 1]);
  expect(cluster.consumed(1, 'orders')).toMatchObject([{ ip: '10.0.0.1' }]);
});

it('leaves such a stale copy alone after it has lost the lead', async () => {
  const { cluster, driver, answering } = await site({ servers: 2 });
  const { term } = fenced(driver.background);
  await answering();
  await putAll(driver, [copyOf(1)]);
  const [stale] = cluster.consumed(1, 'orders');
  await driver.removeInstance(refOf(copyOf(1)), 'sc', never);
  term.leads = false;
  cluster.keepAt(1, stale!);
  await new Promise((resolve) => setTimeout(resolve, replicationLagMs + 1_000));
  expect(found(cluster)).toEqual([0, 1]);
  term.leads = true;
  await expect.poll(() => found(cluster)).toEqual([0, 0]);
});

it('reports a removed copy again if a server that missed the removal restores it', async () => {
  const { cluster, driver, answering, reported } = await site({ servers: 2 });
  await answering();
  const [copy] = many;
  await putAll(driver, [copy!]);
  await expect.poll(reported).toHaveLength(1);
  cluster.options = { ...cluster.options, keepsRemoved: true };
  expect(await driver.removeInstance(refOf(copy!), 'sc', never)).toMatchObject({ ok: true });
  await expect.poll(reported).toHaveLength(2);
});

describe('an application that only another server of the cluster lists', () => {
  const lease = { 'preserved.ip.delete.timeout': '6000' };
  const withApplication = async () => {
    const { cluster, ...rest } = await site({ servers: 2 });
    cluster.connect({ name: 'billing', ip: '10.0.0.1' });
    const leave = cluster.keepAt(1, { name: 'orders', ip: '10.0.0.2', metadata: lease });
    const ids = () => rest.reported().map(({ instanceId }) => instanceId);
    await expect.poll(ids).toContain('10.0.0.2:80');
    return { ...rest, leave };
  };

  it('is reported, and so is its end, while the registry counts as answering', async () => {
    const { driver, conditions, leave, removed } = await withApplication();
    await expect.poll(() => driver.facts().findings['only-at-other-servers']).toBe('1');
    leave();
    await expect.poll(removed).toMatchObject([{ proof: 'tombstone' }]);
    expect(conditions.map(({ state }) => state)).toEqual(['unknown', 'answering']);
  });
});
