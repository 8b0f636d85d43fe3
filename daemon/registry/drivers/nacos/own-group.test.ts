import { expect, it } from 'vitest';
import { serviceFrom } from '../../codec/service-content.ts';
import { nacosSettings } from './options.ts';
import { copyOf, never, orders, site } from './site.fixture.ts';

it('gives natives the apps that their groups stand for, and keeps their ids', async () => {
  const { cluster, changes } = await site({}, { group: 'SHOP' });
  for (const group of ['SHOP', 'DEFAULT_GROUP', 'PAY'])
    cluster.connect({ name: 'orders', ip: '10.0.0.1', group });
  const apps = () =>
    changes.flatMap(({ services }) => services.map(({ serviceId, app }) => `${serviceId} ${app}`));
  await expect
    .poll(() => apps().sort())
    .toEqual(['orders DEFAULT_GROUP', 'orders:PAY PAY', 'orders:SHOP default']);
});

it.for([
  ['default', 'SHOP', 'SHOP@@orders'],
  ['SHOP', 'SHOP', 'SHOP@@orders'],
  ['DEFAULT_GROUP', 'DEFAULT_GROUP', 'orders'],
] as const)(
  'writes a copy of the app %s to %s, and reads the same app',
  async ([app, group, name]) => {
    const { driver, cluster, changes, answering } = await site({}, { group: 'SHOP' });
    await answering();
    const service = serviceFrom({ ...orders, app }, '', undefined, undefined);
    const ensured = await driver.ensureService(service, 'sc', never);
    const serviceId = ensured.ok ? ensured.value.serviceId : '';
    const copy = copyOf(1, { serviceId });
    expect(await driver.putInstance(service, copy, never)).toMatchObject({ ok: true });
    expect(cluster.consumed(0, 'orders')).toMatchObject([{ group }]);
    expect(driver.consumerView?.(copy, service)).toMatchObject({ name });
    await expect
      .poll(() => changes.flatMap(({ services }) => services))
      .toMatchObject([{ app, serviceId }]);
  },
);

it('refuses a group that Nacos would reject', () => {
  expect(() => nacosSettings({ addresses: ['http://127.0.0.1:1'], group: 'my shop' })).toThrow(
    /group.*'my shop'.*use letters/,
  );
});
