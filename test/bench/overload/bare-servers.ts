// How the bare mirror talks to a server: it reads like the checker, and writes like the played applications.

import { consulApplication } from '../../interop/kinds/consul-site.ts';
import { eurekaApplication } from '../../interop/kinds/eureka-site.ts';
import type { NativeWish } from '../../interop/kinds/kind-of-site.ts';
import { nacosApplication } from '../../interop/kinds/nacos-site.ts';
import type { Native } from '../../interop/kinds/natives.ts';
import { logInAtNacos } from '../../interop/soak/sites.ts';
import { startApplications } from '../../support/application.ts';
import { readConsul } from '../../support/checker/read-consul.ts';
import { readEureka } from '../../support/checker/read-eureka.ts';
import { readNacos } from '../../support/checker/read-nacos.ts';
import { readRegistry, type RegistryContent } from '../../support/checker/read-registry.ts';
import { layLoginLine } from '../../support/login-line.ts';

export interface BareServer {
  /** Leaves out the copies if they would take further calls. */
  readonly read: () => Promise<RegistryContent>;
  readonly copyOf: (wish: NativeWish) => Pick<Native, 'register' | 'remove'>;
}

export const copyMark = { copy: 'true' };
/** Longer than the benchmark. */
const leaseSeconds = 1_200;

export async function connect(kind: string, url: string): Promise<BareServer> {
  if (kind === 'servicecenter') return serviceCenter(url);
  if (kind === 'consul') {
    return {
      read: () => readConsul(url, 'consul-'),
      copyOf: (wish) => consulApplication(url, '', wish),
    };
  }
  if (kind === 'eureka') {
    return {
      read: () => readEureka(url),
      copyOf: (wish) => eurekaApplication(url, { ...wish, leaseSeconds }),
    };
  }
  const token = await logInAtNacos(url);
  const line = await layLoginLine([new URL(url).origin], () => Promise.resolve(token));
  return {
    read: () => readNacos(`${line.url}/nacos`),
    copyOf: (wish) => nacosApplication(`${line.url}/nacos`, { ...wish, leaseSeconds }),
  };
}

function serviceCenter(url: string): BareServer {
  const applications = startApplications(url, leaseSeconds * 1_000);
  const healthCheck = { mode: 'push', interval: leaseSeconds / 4, times: 3 };
  const ids = new Map<string, Promise<string>>();
  const idOf = (serviceName: string): Promise<string> => {
    const id = ids.get(serviceName) ?? applications.service({ serviceName });
    ids.set(serviceName, id);
    return id;
  };
  return {
    read: () => readRegistry(url, { instancesAlone: true, prefix: 'servicecenter-' }),
    copyOf: ({ name, host, port }) => ({
      async register(properties) {
        const endpoints = [`rest://${host}:${port}`];
        const wish = { instanceId: host, endpoints, properties, healthCheck };
        await applications.instance(await idOf(name), wish);
      },
      remove: async () => applications.remove(await idOf(name), host),
    }),
  };
}
