// A site with a real Eureka. Its applications register like Spring Cloud.

import { httpCall } from '../../support/checker/http-call.ts';
import { readEureka } from '../../support/checker/read-eureka.ts';
import { layLine } from '../eureka/cut-line.ts';
import { startEureka } from '../eureka/eureka-server.ts';
import type { Applications, KindOfSite, NativeWish } from './kind-of-site.ts';
import { createNatives, type Native } from './natives.ts';

/** Starts a Eureka and returns its site. */
export async function eurekaSite(): Promise<KindOfSite> {
  const server = await startEureka();
  const line = await layLine(server.port);
  const applications = eurekaApplications(server.url);
  return {
    ...applications,
    kind: 'eureka',
    address: `http://127.0.0.1:${line.port}/eureka`,
    url: server.url,
    flags: ['--sc-plugin', 'eureka'],
    forget: () => server.restart(),
    cut: () => line.cut(),
    mend: () => line.mend(),
    async close() {
      applications.natives.stop();
      await line.close();
      await server.close();
    },
  };
}

/** Returns the applications of the Eureka at `url`. */
export function eurekaApplications(url: string, reviving = false, renewMs?: number): Applications {
  const natives = createNatives(reviving, renewMs);
  return {
    natives,
    read: () => readEureka(url),
    register: (wish) => natives.add(eurekaApplication(url, wish)),
  };
}

export function eurekaApplication(base: string, wish: NativeWish): Native {
  const { name, host, port, version, leaseSeconds = 60, isPlainOnly = false } = wish;
  const app = name.toUpperCase();
  const instanceId = `${host}:${name}:${port}`;
  const path = `${base}/apps/${app}`;
  const own = `${path}/${encodeURIComponent(instanceId)}`;
  return {
    found: {
      serviceId: version === undefined ? app : `${app}:::${version}`,
      instanceId,
      endpoints: [
        `${isPlainOnly ? 'rest' : 'http'}://${host}:${port}`,
        ...(isPlainOnly ? [] : [`rest://${host}:${port + 1}?sslEnabled=true`]),
      ],
      hostName: host,
      status: 'UP',
      properties: { ...wish.properties, ...(version === undefined ? {} : { version }) },
      dataCenterInfo: undefined,
    },
    register: (metadata) =>
      call('POST', path, 204, {
        instance: {
          instanceId,
          hostName: host,
          app,
          ipAddr: host,
          status: 'UP',
          vipAddress: name,
          secureVipAddress: name,
          port: { $: port, '@enabled': 'true' },
          securePort: { $: port + 1, '@enabled': String(!isPlainOnly) },
          leaseInfo: {
            renewalIntervalInSecs: Math.min(30, leaseSeconds),
            durationInSecs: leaseSeconds,
          },
          dataCenterInfo: {
            '@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo',
            name: 'MyOwn',
          },
          metadata,
          lastDirtyTimestamp: String(Date.now()),
        },
      }),
    renew: () => call('PUT', own, 200),
    remove: () => call('DELETE', own, 200),
  };
}

async function call(method: string, url: string, status: number, body?: object): Promise<void> {
  const answer = await httpCall(method, url, {
    headers: { 'content-type': 'application/json' },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  if (answer.status !== status)
    throw new Error(`${method} ${url}: ${answer.status} ${answer.text}`);
}
