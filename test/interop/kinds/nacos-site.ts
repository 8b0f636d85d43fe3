// A site with a real Nacos. Its applications register with the open API.

import { httpCall } from '../../support/checker/http-call.ts';
import { readNacos } from '../../support/checker/read-nacos.ts';
import { layLine } from '../eureka/cut-line.ts';
import { fastLists, startNacos } from '../nacos/nacos-server.ts';
import type { Applications, KindOfSite, NativeWish } from './kind-of-site.ts';
import { createNatives, type Native } from './natives.ts';

/** Starts a Nacos with these properties, and returns its site. */
export async function nacosSite(properties: readonly string[] = fastLists): Promise<KindOfSite> {
  const server = await startNacos({ properties });
  const line = await layLine(server.port);
  const applications = nacosApplications(server.url);
  return {
    ...applications,
    kind: 'nacos',
    address: `http://127.0.0.1:${line.port}/nacos`,
    url: server.url,
    flags: ['--sc-plugin', 'nacos'],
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

/** Returns the applications of the Nacos at `url`. */
export function nacosApplications(url: string, reviving = false, renewMs?: number): Applications {
  const natives = createNatives(reviving, renewMs);
  return {
    natives,
    read: () => readNacos(url),
    register: (wish) => natives.add(nacosApplication(url, wish)),
  };
}

export function nacosApplication(base: string, wish: NativeWish): Native {
  const { name, host, port, version, leaseSeconds } = wish;
  const lease =
    leaseSeconds === undefined
      ? {}
      : {
          'preserved.heart.beat.timeout': String(leaseSeconds * 1_000),
          'preserved.ip.delete.timeout': String(leaseSeconds * 1_000),
        };
  const form = (more: Readonly<Record<string, string>>): URLSearchParams =>
    new URLSearchParams({
      serviceName: name,
      groupName: 'DEFAULT_GROUP',
      ip: host,
      port: String(port),
      ephemeral: 'true',
      ...more,
    });
  const call = async (method: 'POST' | 'DELETE', body: URLSearchParams): Promise<void> => {
    const url = `${base}/v3/client/ns/instance`;
    const headers = { 'content-type': 'application/x-www-form-urlencoded;charset=UTF-8' };
    const { status, text } = await (method === 'DELETE'
      ? httpCall(method, `${url}?${body.toString()}`)
      : httpCall(method, url, { headers, body: body.toString() }));
    const { code } = JSON.parse(text) as { readonly code?: number };
    if (code !== 0) throw new Error(`${method} ${name}: ${status} ${text}`);
  };
  return {
    found: {
      serviceId: version === undefined ? name : `${name}:::${version}`,
      instanceId: `${host}:${port}`,
      endpoints: [`rest://${host}:${port}`],
      hostName: host,
      status: 'UP',
      properties: {
        'nacos-weight': '3',
        ...wish.properties,
        ...(version === undefined ? {} : { version }),
      },
      dataCenterInfo: undefined,
    },
    register: ({ 'nacos-weight': weight = '1', ...metadata }) =>
      call('POST', form({ weight, metadata: JSON.stringify({ ...metadata, ...lease }) })),
    renew: () => call('POST', form({ heartBeat: 'true' })),
    remove: () => call('DELETE', form({})),
  };
}
