import { describe } from 'vitest';
import { describeSeveralServers } from '../../contract/several-servers.ts';
import { skipNote } from '../../support/missing.ts';
import { freePort } from '../../support/free-port.ts';
import { eurekaMissing } from '../servers/servers.ts';
import { eurekaNative } from './eureka-native.ts';
import { fastServer, startEureka } from './eureka-server.ts';

const skipped = skipNote(eurekaMissing);

describe.skipIf(skipped !== '')(`two Eureka peers${skipped}`, () => {
  describeSeveralServers('eureka', async (closeLater) => {
    const [one, other] = [await freePort(), await freePort()];
    const peer = (port: number, its: number) =>
      startEureka(fastServer, { port, peers: [`http://localhost:${its}/eureka/`] }).then(
        closeLater,
      );
    const [first, second] = await Promise.all([peer(one, other), peer(other, one)]);
    const { url } = closeLater(await startEureka());
    return {
      urls: [first.url, second.url],
      native: eurekaNative(second.url),
      stranger: { url, native: eurekaNative(url) },
      isStrangerStale: true,
      breakFirst: () => first.freeze(),
    };
  });
});
