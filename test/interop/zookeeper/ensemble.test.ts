// An ensemble of three real ZooKeepers keeps working while any one of them is frozen.

import { describe, expect, it, onTestFinished } from 'vitest';
import { createDriver } from '../../../daemon/registry/catalog/drivers.ts';
import { ZooKeeperClient } from '../../../daemon/registry/drivers/zookeeper/client/client.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import { sampleInstance, sampleService } from '../../contract/native-application.ts';
import { observe } from '../../contract/observed-driver.ts';
import { skipNote } from '../../support/missing.ts';
import { zookeeperMissing } from '../servers/servers.ts';
import { zookeeperNative } from './zookeeper-native.ts';
import { startEnsemble } from './zookeeper-server.ts';

const skipped = skipNote(zookeeperMissing);

describe.skipIf(skipped !== '')(`an ensemble${skipped}`, () => {
  it('still reports new instances while any one of its servers is frozen, and no removals', async () => {
    const servers = await startEnsemble();
    onTestFinished(async () => {
      await Promise.all(servers.map((each) => each.close()));
    });
    const registry = {
      cluster: 'north',
      pollMinMs: 100,
      addresses: servers.map(({ address }) => `http://${address}`),
    };
    const environment = { clock: systemClock, random: systemRandom, logger: silentLogger };
    const driver = observe(createDriver('zookeeper', { registry }, environment), { known: 0 });
    onTestFinished(() => driver.stop());
    await driver.untilCondition('answering');
    for (const [index, frozen] of servers.entries()) {
      // One of the three is the server that the driver is connected to.
      frozen.freeze();
      const { address } = servers[(index + 1) % servers.length]!;
      const application = zookeeperNative(address);
      onTestFinished(() => application.close());
      const service = await application.registerService(sampleService());
      const instance = { ...sampleInstance(), instanceId: `instance-${index}` };
      const ref = await application.registerInstance(service, instance);
      await driver.until(() => driver.instance(ref));
      frozen.thaw();
      // Until it has joined the others again, the next freeze would leave only one of three.
      const client = new ZooKeeperClient({ servers: frozen.address });
      await client.connected(AbortSignal.timeout(60_000)).finally(() => client.close());
    }
    expect(driver.removed).toEqual([]);
  });
});
