import { expect, it } from 'vitest';
import { copyOf, putAll, site } from './site.fixture.ts';

it.for([
  ['0.3.0', '0.0.1'],
  ['0.4.0', '1.2.0'],
] as const)(
  'at level %s, java-chassis has the version %s, and a copy keeps its own',
  async ([level, version]) => {
    const { cluster, driver, reported, answering } = await site({}, {}, level);
    const metadata = { 'scb-version': '1.2.0' };
    cluster.connect({ name: 'stock', ip: '10.0.0.9', metadata });
    await answering();
    await putAll(driver, [copyOf(1, { properties: { ...copyOf(1).properties, ...metadata } })]);
    await expect
      .poll(() => Object.fromEntries(reported().map((each) => [each.hostName, each.version])))
      .toEqual({ '10.0.0.9': version, h: '0.0.1' });
  },
);
