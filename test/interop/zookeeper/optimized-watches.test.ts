// The contract suite on a real ZooKeeper with the watch manager for large sites, which has no recursive watches.

import { describe, it } from 'vitest';
import { describeRegistryDriver } from '../../contract/registry-driver.ts';
import { zookeeperMissing } from '../servers/servers.ts';
import { zookeeperFixture } from './fixture.ts';
import { optimizedWatches } from './zookeeper-server.ts';

const name = 'ZooKeeper with WatchManagerOptimized';
if (zookeeperMissing !== undefined) {
  describe(`registry driver contract: ${name} (skipped: ${zookeeperMissing})`, () => {
    it.skip('the whole suite', () => undefined);
  });
} else {
  describeRegistryDriver(name, () => zookeeperFixture([optimizedWatches]));
}
