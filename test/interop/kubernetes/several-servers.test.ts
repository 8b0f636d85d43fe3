import { describe } from 'vitest';
import { describeSeveralServers } from '../../contract/several-servers.ts';
import { skipNote } from '../../support/missing.ts';
import { layLine } from '../eureka/cut-line.ts';
import { kubernetesMissing } from '../servers/servers.ts';
import { kubernetesNative } from './kubernetes-native.ts';
import { startApiServer, type ApiServer } from './api-server.ts';

const skipped = skipNote(kubernetesMissing);

describe.skipIf(skipped !== '')(`two API servers on one etcd${skipped}`, () => {
  describeSeveralServers('kubernetes', async (closeLater) => {
    const second = closeLater(await startApiServer());
    const line = closeLater(await layLine(second.port + 1));
    const first = closeLater(await startApiServer({ etcd: `http://127.0.0.1:${line.port}` }));
    const other = closeLater(await startApiServer());
    const urlOf = ({ port }: ApiServer): string => `https://127.0.0.1:${port}`;
    return {
      urls: [urlOf(first), urlOf(second)],
      native: closeLater(kubernetesNative(second, 'default')),
      stranger: { url: urlOf(other), native: closeLater(kubernetesNative(other, 'default')) },
      credentials: { token: 'syncer-admin' },
      breakFirst: () => line.hold(),
    };
  });
});
