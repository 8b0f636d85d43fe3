// The contract suite on a real Nacos.

import { afterAll, beforeAll, describe, it } from 'vitest';
import { describeRegistryDriver } from '../../contract/registry-driver.ts';
import { nacosMissing } from '../servers/servers.ts';
import { nacosFixture } from './fixture.ts';
import { startLimitMs, startNacos, type NacosServer } from './nacos-server.ts';

if (nacosMissing !== undefined) {
  describe(`registry driver contract: Nacos (skipped: ${nacosMissing})`, () => {
    it.skip('the whole suite', () => undefined);
  });
} else {
  let server: NacosServer;
  beforeAll(async () => {
    // Not with `fastLists`: no engine is there to repeat a write that the list has missed.
    server = await startNacos();
  }, startLimitMs);
  afterAll(() => server.close());
  describeRegistryDriver('Nacos', () => nacosFixture(server));
  // For networks that block gRPC. Only at night, because it doubles the time.
  if (process.env.TEST_NIGHTLY === '1') {
    describeRegistryDriver('Nacos without push', () => nacosFixture(server, false));
  }
}
