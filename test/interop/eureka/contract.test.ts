// The contract suite on a real Eureka.

import { describe, it } from 'vitest';
import { describeRegistryDriver } from '../../contract/registry-driver.ts';
import { eurekaMissing } from '../servers/servers.ts';
import { eurekaFixture } from './fixture.ts';

if (eurekaMissing !== undefined) {
  describe(`registry driver contract: Eureka (skipped: ${eurekaMissing})`, () => {
    it.skip('the whole suite', () => undefined);
  });
} else {
  describeRegistryDriver('Eureka', eurekaFixture);
}
