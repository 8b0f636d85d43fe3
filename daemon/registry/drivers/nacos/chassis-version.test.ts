import { expect, it } from 'vitest';
import { copyOf, putAll, site } from './site.fixture.ts';

it('java-chassis has its own version, and so has a copy', async () => {
  const { cluster, driver, reported, answering } = await site({});
  const metadata = { 'scb-version': '1.2.0' };
  cluster.connect({ name: 'stock', ip: '10.0.0.9', metadata });
  await answering();
  await putAll(driver, [copyOf(1, { properties: { ...copyOf(1).properties, ...metadata } })]);
  await expect
    .poll(() => Object.fromEntries(reported().map((each) => [each.hostName, each.version])))
    .toEqual({ '10.0.0.9': '1.2.0', h: '0.0.1' });
});
