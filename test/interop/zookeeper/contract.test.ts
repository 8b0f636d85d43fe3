// The contract suite on a real ZooKeeper.

import { describe, it } from 'vitest';
import { describeRegistryDriver } from '../../contract/registry-driver.ts';
import { zookeeperMissing } from '../servers/servers.ts';
import { zookeeperFixture } from './fixture.ts';

if (zookeeperMissing !== undefined) {
  describe(`registry driver contract: ZooKeeper (skipped: ${zookeeperMissing})`, () => {
    it.skip('the whole suite', () => undefined);
  });
} else {
  describeRegistryDriver('ZooKeeper', zookeeperFixture);
}
