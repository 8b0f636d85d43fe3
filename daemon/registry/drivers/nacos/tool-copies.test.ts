// The driver beside polaris-sync, which registers over gRPC, or over HTTP at servers that lack its batch call.

import { expect, it } from 'vitest';
import { lengthOf, metadataLimit } from './metadata-keys.ts';
import { copyOf, orders, putAll, site } from './site.fixture.ts';

const metadata = { __sync__: 'north' };

it('reports its copies apart, where our copies of that service would go', async () => {
  const { cluster, driver, reported, answering, changes } = await site({});
  cluster.connect({ name: 'orders', ip: '10.0.0.1' });
  const leave = cluster.connect({ name: 'orders', ip: '10.0.0.1', metadata });
  cluster.connect({ name: 'stock', ip: '10.0.0.2', metadata });
  await answering();
  const copies = driver.builtIn!.toolCopies;
  await expect.poll(() => driver.facts().findings['of-polaris-sync']).toBe('2');
  expect(copies.at(copies.placeOf(orders))?.size).toBe(1);
  expect(copies.at(copies.placeOf({ ...orders, app: 'shop' }))).toBeUndefined();
  leave();
  await expect.poll(() => driver.facts().findings['of-polaris-sync']).toBe('1');
  expect(reported()).toMatchObject([{ serviceId: 'orders', properties: {} }]);
  expect(changes.flatMap(({ removedInstances }) => removedInstances)).toEqual([]);
});

it('reports them as natives with exportCopiesOf, and rejects an unknown tool there', async () => {
  const { cluster, reported } = await site({}, { exportCopiesOf: ['polaris-sync'] });
  cluster.connect({ name: 'orders', ip: '10.0.0.1', metadata });
  await expect.poll(reported).toMatchObject([{ properties: metadata }]);
  await expect(site({}, { exportCopiesOf: ['polaris'] })).rejects.toThrow(/polaris-sync/);
});

it('marks our copies if there is room, and does not report the mark', async () => {
  const { cluster, driver, reported, answering } = await site({});
  await answering();
  await putAll(driver, [copyOf(1)]);
  await expect.poll(() => reported().length).toBe(1);
  expect(reported()[0]?.properties).toEqual(copyOf(1).properties);
  const [written] = cluster.consumed(0, 'orders');
  expect(written?.metadata.__sync__).toBe('syncer-copy');
  expect(lengthOf(written?.metadata ?? {})).toBeLessThanOrEqual(metadataLimit);
});

it('moves a parked copy to its address as soon as the tool has left that', async () => {
  const { cluster, driver, answering } = await site({}, { overlapTools: true });
  const leave = cluster.keepAt(0, { name: 'orders', ip: '10.0.0.1', metadata });
  await answering();
  await putAll(driver, [copyOf(1)]);
  const owners = () => cluster.consumed(0, 'orders').map((each) => each.metadata.__sync__);
  await expect.poll(() => driver.facts().findings['of-polaris-sync']).toBe('1');
  expect(owners()).toEqual(['north']);
  leave();
  await expect.poll(owners).toEqual(['syncer-copy']);
});
