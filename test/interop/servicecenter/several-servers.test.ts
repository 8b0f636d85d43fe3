import { describe } from 'vitest';
import { describeSeveralServers } from '../../contract/several-servers.ts';
import { skipNote } from '../../support/missing.ts';
import { serviceCenterNative } from '../../contract/servicecenter-native.ts';
import { serviceCenterBinary, startServiceCenter } from '../../support/servicecenter.ts';
import { layLine } from '../eureka/cut-line.ts';

const skipped = skipNote(
  'missing' in serviceCenterBinary ? serviceCenterBinary.missing : undefined,
);

/** As in a release's own configuration. */
const conf = { self_register: 1 };

describe.skipIf(skipped !== '')(`two ServiceCenters on one etcd${skipped}`, () => {
  describeSeveralServers('servicecenter', async (closeLater) => {
    const second = closeLater(await startServiceCenter({ etcdBeside: true, conf }));
    const line = closeLater(await layLine(Number(new URL(second.etcd!.clientUrl).port)));
    const first = closeLater(
      await startServiceCenter({
        joins: second,
        // Otherwise it learns the etcd's own address, and bypasses the proxy.
        conf: { ...conf, auto_sync_interval: '0s' },
        etcdUrl: `http://127.0.0.1:${line.port}`,
      }),
    );
    const { address: url } = closeLater(await startServiceCenter({ conf }));
    return {
      urls: [first.address, second.address],
      native: serviceCenterNative(second.address),
      stranger: { url, native: serviceCenterNative(url) },
      breakFirst: () => line.hold(),
    };
  });
});
