// A site with a real Consul. Its applications register with the agent.

import { httpCall } from '../../support/checker/http-call.ts';
import { readConsul } from '../../support/checker/read-consul.ts';
import { startConsul } from '../consul/consul-server.ts';
import { layLine } from '../eureka/cut-line.ts';
import type { Applications, KindOfSite, NativeWish } from './kind-of-site.ts';
import { createNatives, type Native } from './natives.ts';

/** Starts a Consul and returns its site. */
export async function consulSite(): Promise<KindOfSite> {
  const server = await startConsul();
  const line = await layLine(server.port);
  const applications = await consulApplications(server.url);
  return {
    ...applications,
    kind: 'consul',
    address: `http://127.0.0.1:${line.port}`,
    url: server.url,
    flags: ['--sc-plugin', 'consul'],
    async forget() {
      await server.stop();
      await server.start();
    },
    cut: () => line.cut(),
    mend: () => line.mend(),
    async close() {
      applications.natives.stop();
      await line.close();
      await server.close();
    },
  };
}

/** Returns the applications of the Consul at `url`. */
export async function consulApplications(url: string): Promise<Applications> {
  const self = await fetch(`${url}/v1/agent/self`);
  const { Config } = (await self.json()) as { readonly Config: { readonly NodeName: string } };
  const natives = createNatives();
  return {
    natives,
    read: () => readConsul(url),
    register: (wish) => natives.add(consulApplication(url, Config.NodeName, wish)),
  };
}

export function consulApplication(base: string, node: string, wish: NativeWish): Native {
  const { name, host, port, version, leaseSeconds } = wish;
  const ID = `${name}-${host}-${port}`;
  const call = async (path: string, body?: object): Promise<void> => {
    const { status, text } = await httpCall('PUT', `${base}/v1/agent/${path}`, {
      body: body && JSON.stringify(body),
    });
    if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
  };
  // Without a check, an application that crashes passes forever. Consul deregisters after a minute at the earliest.
  const Checks =
    leaseSeconds === undefined
      ? []
      : [{ TTL: `${leaseSeconds}s`, Status: 'passing', DeregisterCriticalServiceAfter: '1m' }];
  return {
    found: {
      serviceId: version === undefined ? name : `${name}:::${version}`,
      instanceId: `${ID}@${node}`,
      endpoints: [`rest://${host}:${port}`],
      hostName: node,
      status: 'UP',
      properties: {
        'consul-tags': '["primary"]',
        ...wish.properties,
        ...(version === undefined ? {} : { version }),
      },
      dataCenterInfo: { name: 'dc1', region: 'dc1', availableZone: 'dc1' },
    },
    register: ({ 'consul-tags': tags = '[]', ...Meta }) =>
      call('service/register', {
        ID,
        Name: name,
        Address: host,
        Port: port,
        Meta,
        Checks,
        Tags: JSON.parse(tags) as string[],
      }),
    ...(Checks.length === 0 ? {} : { renew: () => call(`check/pass/service:${ID}`) }),
    remove: () => call(`service/deregister/${ID}`),
  };
}
