import { describe } from 'vitest';
import { describeSeveralServers } from '../../contract/several-servers.ts';
import { skipNote } from '../../support/missing.ts';
import { nacosMissing } from '../servers/servers.ts';
import { nacosNative } from './nacos-native.ts';
import { startNacos, startNacosCluster } from './nacos-server.ts';

const skipped = skipNote(nacosMissing);

describe.skipIf(skipped !== '')(`three Nacos servers${skipped}`, () => {
  describeSeveralServers('nacos', async (closeLater) => {
    const [first, second] = (await startNacosCluster(3)).map(closeLater);
    const { url } = closeLater(await startNacos());
    const nativeAt = (at: string) => closeLater(nacosNative(at, 'public', ['default']));
    return {
      urls: [first!.url, second!.url],
      native: nativeAt(second!.url),
      stranger: { url, native: nativeAt(url) },
      readsAll: true,
      // The proxies have no port for gRPC.
      options: { pushSubscriptions: 0 },
      breakFirst: () => first!.freeze(),
    };
  });
});
