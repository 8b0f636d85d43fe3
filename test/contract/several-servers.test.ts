import { startLabRegistry } from '../../daemon/lab/lab.ts';
import { layLine } from '../interop/eureka/cut-line.ts';
import { serviceCenterNative } from './servicecenter-native.ts';
import { describeSeveralServers } from './several-servers.ts';

describeSeveralServers('servicecenter', async (closeLater) => {
  const lab = closeLater(await startLabRegistry({ port: 0, selfRegister: true }));
  const line = closeLater(await layLine(Number(new URL(lab.url).port)));
  const { url } = closeLater(await startLabRegistry({ port: 0, selfRegister: true }));
  return {
    urls: [`http://127.0.0.1:${line.port}`, lab.url],
    native: serviceCenterNative(lab.url),
    stranger: { url, native: serviceCenterNative(url) },
    breakFirst: () => line.hold(),
  };
});
