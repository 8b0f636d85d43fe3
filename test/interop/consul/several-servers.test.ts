import { describe } from 'vitest';
import { describeSeveralServers } from '../../contract/several-servers.ts';
import { skipNote } from '../../support/missing.ts';
import { consulMissing } from '../servers/servers.ts';
import { consulNative } from './consul-native.ts';
import { startConsul, startConsulCluster } from './consul-server.ts';

const skipped = skipNote(consulMissing);

describe.skipIf(skipped !== '')(`three Consul servers${skipped}`, () => {
  describeSeveralServers('consul', async (closeLater) => {
    const servers = await startConsulCluster();
    servers.forEach(closeLater);
    const [first, second] = servers;
    const { url } = closeLater(await startConsul());
    return {
      urls: [first.url, second.url],
      native: closeLater(consulNative(second.url)),
      stranger: { url, native: closeLater(consulNative(url)) },
      breakFirst: () => first.freeze(),
    };
  });
});
