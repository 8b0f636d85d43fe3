// The contract suite on a real Nacos.

import { describe, it } from 'vitest';
import { describeRegistryDriver } from '../../contract/registry-driver.ts';
import { nacosMissing } from '../servers/servers.ts';
import { copyCases } from './copy-cases.ts';
import { nacosFixture } from './fixture.ts';
import { sharedNacos } from './shared-server.ts';

if (nacosMissing !== undefined) {
  describe(`registry driver contract: Nacos (skipped: ${nacosMissing})`, () => {
    it.skip('the whole suite', () => undefined);
  });
} else {
  const server = sharedNacos();
  describeRegistryDriver('Nacos', () => nacosFixture(server()));
  // For networks that block gRPC. Only at night, because it doubles the time.
  if (process.env.TEST_NIGHTLY === '1') {
    describeRegistryDriver('Nacos without push', () => nacosFixture(server(), false));
    copyCases(server);
  }
}
