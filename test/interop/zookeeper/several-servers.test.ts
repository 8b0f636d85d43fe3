import { describe } from 'vitest';
import { describeSeveralServers } from '../../contract/several-servers.ts';
import { skipNote } from '../../support/missing.ts';
import { zookeeperMissing } from '../servers/servers.ts';
import { zookeeperNative } from './zookeeper-native.ts';
import { startEnsemble, startZooKeeper } from './zookeeper-server.ts';

const skipped = skipNote(zookeeperMissing);

describe.skipIf(skipped !== '')(`three ZooKeeper servers${skipped}`, () => {
  describeSeveralServers('zookeeper', async (closeLater) => {
    const [first, second] = (await startEnsemble()).map(closeLater);
    const { address } = closeLater(await startZooKeeper());
    return {
      urls: [`http://${first!.address}`, `http://${second!.address}`],
      native: closeLater(zookeeperNative(second!.address)),
      stranger: { url: `http://${address}`, native: closeLater(zookeeperNative(address)) },
      breakFirst: () => first!.freeze(),
    };
  });
});
