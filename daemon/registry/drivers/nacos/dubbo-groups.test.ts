import { expect, it } from 'vitest';
import type { Service } from '../../../model/service.ts';
import { serviceFrom } from '../../codec/service-content.ts';
import { copyOf, never, orders, site } from './site.fixture.ts';

it('registers a Dubbo copy in the group that a rule names before it leaves the old one', async () => {
  const { driver, cluster, answering, reported } = await site({});
  await answering();
  const before: Service = {
    ...serviceFrom({ ...orders, app: 'dubbo', name: 'com.acme.Api' }, '', undefined, undefined),
    properties: { 'dubbo-service': 'com.acme.Api::' },
  };
  const ensured = await driver.ensureService(before, 'sc', never);
  const serviceId = ensured.ok ? ensured.value.serviceId : '';
  await driver.putInstance(before, copyOf(1, { serviceId }), never);
  const groups = () => cluster.consumed(0, 'providers:com.acme.Api::').map(({ group }) => group);
  expect(groups()).toEqual(['DEFAULT_GROUP']);

  const atRemoval: string[][] = [];
  cluster.options.refuse = ({ method }) => {
    if (method === 'DELETE') atRemoval.push(groups());
    return undefined;
  };
  const properties = { ...before.properties, 'dubbo-registry-group': 'dubbo' };
  await expect.poll(() => reported().length).toBe(1);
  expect(await driver.updateService({ ...before, properties }, 'sc', never)).toMatchObject({
    ok: true,
  });
  expect(atRemoval).toEqual([['DEFAULT_GROUP', 'dubbo']]);
  expect(groups()).toEqual(['dubbo']);
});
