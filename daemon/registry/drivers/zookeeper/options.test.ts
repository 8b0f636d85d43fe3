import { expect, it } from 'vitest';
import { trustsSystemAfter } from '../../../support/system-ca.fixture.ts';

it.each([
  [true, {}],
  [false, { tls: { ca: 'pem' } }],
])('trusts the authorities of the system if no others are given (%s)', (isTrusted, more) => {
  const registry = { addresses: ['https://zk1:2281'], cluster: 'north', pollMinMs: 100, ...more };
  const code = `
    const { zookeeperSettings } = await import('./daemon/registry/drivers/zookeeper/options.ts');
    zookeeperSettings(${JSON.stringify(registry)}).secure();`;
  expect(trustsSystemAfter(code)).toBe(isTrusted);
});
