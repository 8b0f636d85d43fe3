import { expect, it } from 'vitest';
import { because } from '../../../model/reason.ts';
import { serviceFrom } from '../../codec/service-content.ts';
import { copyOf, never, orders, putAll, refOf, site } from './site.fixture.ts';

it.for([
  ['1.4.8', true],
  ['2.0.3', true],
  ['2.1.2', true],
  ['2.2.0', false],
  ['2.10.0', false],
] as const)('Nacos %s is read, and named as too old: %s', async ([release, isOld]) => {
  const { driver, cluster, reported } = await site({ version: 2, release });
  cluster.connect({ name: 'billing', ip: '10.0.0.9' });
  await expect.poll(reported).toHaveLength(1);
  const named = (code: Parameters<typeof because>[0]) =>
    isOld ? [because(code, { version: release })] : [];
  expect(driver.facts().warnings).toMatchObject([
    ...named('nacos-old-version'),
    { key: 'reason.nacos-ephemeral-copies' },
  ]);
  const { defects = [] } = driver.consumerView!(
    copyOf(1),
    serviceFrom(orders, '', undefined, undefined),
  );
  expect(defects.map(({ reason }) => reason)).toMatchObject(named('view-nacos-old-version'));
});

it('a listed copy is not reported as missing because a heartbeat at 1.x does not find it', async () => {
  const { driver, reported, answering } = await site({ version: 2, release: '1.4.8' });
  await answering();
  await putAll(driver, [copyOf(1)]);
  await expect.poll(reported).toHaveLength(1);
  expect(await driver.renew([refOf(copyOf(1))], never)).toMatchObject({
    failure: { retry: true, detail: expect.stringContaining('Nacos 1.4.8') },
  });
});
