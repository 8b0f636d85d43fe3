// Registries without logins. Applications and consumers call them directly: under heavy churn, a proxy in the test's own
// process would delay what the test observes.

import { readEureka } from '../../support/checker/read-eureka.ts';
import { freePort } from '../../support/free-port.ts';
import { startConsul } from '../consul/consul-server.ts';
import { fastServer, startEureka } from '../eureka/eureka-server.ts';
import { consulApplications } from '../kinds/consul-site.ts';
import { eurekaApplications } from '../kinds/eureka-site.ts';
import { pausing, restarting, type SoakSite } from './sites.ts';

/** Two servers that copy from each other. Applications use the first. */
export async function openEurekaPair(
  renewMs: number,
  properties: readonly string[],
): Promise<SoakSite> {
  const start = (port: number, peerPort: number) =>
    startEureka([...fastServer, ...properties], {
      port,
      peers: [`http://localhost:${peerPort}/eureka/`],
    });
  const [one, other] = [await freePort(), await freePort()];
  const servers = await Promise.all([start(one, other), start(other, one)]);
  const applications = eurekaApplications(servers[0].url, true, renewMs);
  return {
    kind: 'eureka',
    addresses: servers.map(({ url }) => url),
    flags: ['--sc-plugin', 'eureka'],
    env: {},
    applications,
    servers: servers.map((server) => ({
      read: () => readEureka(server.url),
      restart: restarting(server),
      freeze: pausing(server),
    })),
    async close() {
      applications.natives.stop();
      await Promise.all(servers.map((server) => server.close()));
    },
  };
}

export async function openConsul(): Promise<SoakSite> {
  const server = await startConsul();
  const applications = await consulApplications(server.url);
  return {
    kind: 'consul',
    addresses: [server.url],
    flags: ['--sc-plugin', 'consul'],
    env: {},
    applications,
    servers: [{ read: applications.read, restart: restarting(server), freeze: pausing(server) }],
    async close() {
      applications.natives.stop();
      await server.close();
    },
  };
}
