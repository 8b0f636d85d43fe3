// A registry with one application, as the application and its consumers use it. Nothing here knows about syncers.

import { startApplications } from '../../support/application.ts';
import { startServiceCenter } from '../../support/servicecenter.ts';
import { startEureka } from '../eureka/eureka-server.ts';

export type Plugin = 'servicecenter' | 'eureka';

export interface Listed {
  readonly isStandIn?: boolean;
  readonly host: string;
  readonly properties: Readonly<Record<string, string>>;
}

export interface Site {
  readonly plugin: Plugin;
  readonly url: string;
  /** The name of its application. */
  readonly name: string;
  /** Registers an instance at `host`, and renews it until the returned function is called. */
  register(host: string): Promise<() => Promise<void>>;
  /** Returns what a consumer here gets when it asks for the application of `origin`. */
  list(origin: Site): Promise<readonly Listed[]>;
  close(): Promise<void>;
}

export function startSite(plugin: Plugin, name: string): Promise<Site> {
  return plugin === 'eureka' ? eurekaSite(name) : serviceCenterSite(name);
}

async function serviceCenterSite(name: string): Promise<Site> {
  const server = await startServiceCenter();
  const applications = startApplications(server.address);
  const serviceId = await applications.service({ appId: 'shop', serviceName: name });
  const get = async (path: string): Promise<any> => {
    const headers = { 'x-domain-name': 'default' };
    return (await fetch(`${server.address}/v4/default/registry/${path}`, { headers })).json();
  };
  return {
    plugin: 'servicecenter',
    url: server.address,
    name,
    async register(host) {
      const id = await applications.instance(serviceId, { endpoints: [`rest://${host}:8080`] });
      return () => applications.remove(serviceId, id);
    },
    async list(origin) {
      const key = origin.plugin === 'eureka' ? 'appId=eureka' : 'appId=shop';
      const { instances = [] } = await get(
        `instances?${key}&serviceName=${origin.name}&version=0%2B`,
      );
      return instances.map(({ instanceId, endpoints, properties = {} }: any) => ({
        isStandIn: instanceId.startsWith('next-'),
        host: new URL(endpoints[0]).hostname,
        properties,
      }));
    },
    async close() {
      applications.stop();
      await server.close();
    },
  };
}

async function eurekaSite(name: string): Promise<Site> {
  const server = await startEureka();
  const living = new Set<string>();
  const call = (method: string, path: string, body?: object): Promise<Response> =>
    fetch(`${server.url}/apps/${path}`, {
      method,
      headers: { accept: 'application/json', 'content-type': 'application/json' },
      ...(body && { body: JSON.stringify(body) }),
    });
  const renewals = setInterval(() => {
    for (const path of living) void call('PUT', path).catch(() => undefined);
  }, 10_000);
  return {
    plugin: 'eureka',
    url: server.url,
    name,
    async register(host) {
      const instance = {
        instanceId: `${host}:${name}:8080`,
        app: name.toUpperCase(),
        hostName: host,
        ipAddr: host,
        vipAddress: name,
        status: 'UP',
        port: { $: 8080, '@enabled': 'true' },
        securePort: { $: 443, '@enabled': 'false' },
        dataCenterInfo: {
          '@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo',
          name: 'MyOwn',
        },
        metadata: { zone: 'a' },
      };
      const { status } = await call('POST', instance.app, { instance });
      if (status !== 204) throw new Error(`Eureka answered ${status}`);
      const path = `${instance.app}/${instance.instanceId}`;
      living.add(path);
      return async () => {
        living.delete(path);
        await call('DELETE', path);
      };
    },
    async list(origin) {
      const answer = await call('GET', origin.name.toUpperCase());
      const { application } = answer.ok ? ((await answer.json()) as any) : { application: {} };
      return (application.instance ?? [])
        .filter(({ status }: any) => status === 'UP')
        .map(({ ipAddr, metadata }: any) => ({ host: ipAddr, properties: metadata }));
    },
    async close() {
      clearInterval(renewals);
      await server.close();
    },
  };
}
