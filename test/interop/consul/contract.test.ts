// The conformance suite on a real Consul.

import { describe, it } from 'vitest';
import { describeRegistryDriver } from '../../contract/registry-driver.ts';
import { consulMissing } from '../servers/servers.ts';
import { consulFixture } from './fixture.ts';

if (consulMissing !== undefined) {
  describe(`registry driver contract: Consul (skipped: ${consulMissing})`, () => {
    it.skip('the whole suite', () => undefined);
  });
} else {
  describeRegistryDriver('Consul', consulFixture);
}
