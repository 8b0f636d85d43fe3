// The fixture of the contract suite for a real ZooKeeper.

import { setTimeout as wait } from 'node:timers/promises';
import { createDriver } from '../../../daemon/registry/catalog/drivers.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import type {
  DriverFixture,
  RegistryFixture,
} from '../../../daemon/driver-kit/conformance/fixture.ts';
import { zookeeperNative } from './zookeeper-native.ts';
import { startZooKeeper, type ZooKeeperServer } from './zookeeper-server.ts';

/** Returns a fixture with its own server, for `syncer driver test`. */
export async function makeFixture(): Promise<DriverFixture> {
  return fixtureAt(await startZooKeeper());
}

function fixtureAt(server: ZooKeeperServer): DriverFixture {
  const native = zookeeperNative(server.address);
  return {
    native,
    servicesNeedInstances: true,
    refusedService: { name: '..' },
    registry: { addresses: [`http://${server.address}`], cluster: 'north' },
    options: () => ({ requestTimeoutMs: 2_000, ownersWaitMs: 2_000 }),
    async restart(data) {
      await server.stop();
      if (data === 'lose') await server.forget();
      await server.start();
    },
    async outage(meanwhile) {
      await server.stop();
      try {
        await meanwhile();
      } finally {
        await server.start();
      }
    },
    async pause(forMs) {
      server.freeze();
      try {
        await wait(forMs);
      } finally {
        server.thaw();
      }
    },
    async close() {
      await native.close();
      await server.close();
    },
  };
}

/** Returns the same fixture with the built-in driver. `flags` are for the server's JVM. */
export async function zookeeperFixture(flags: readonly string[] = []): Promise<RegistryFixture> {
  const fixture = fixtureAt(await startZooKeeper({ flags }));
  const registry = { addresses: [], cluster: 'north', ...fixture.registry };
  return {
    ...fixture,
    createDriver: ({ pollMinMs = 100 } = {}) =>
      createDriver(
        'zookeeper',
        { registry: { ...registry, pollMinMs }, options: fixture.options({}) },
        { clock: systemClock, random: systemRandom, logger: silentLogger },
      ),
  };
}
