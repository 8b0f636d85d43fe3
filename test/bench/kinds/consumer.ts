// Asks each kind of registry for the instances of one service, like a consumer. This costs the registry as little as
// possible, so that it does not affect the measurement.

import type { KindOfSite } from '../../interop/kinds/kind-of-site.ts';
import { readZooKeeper } from '../../support/checker/read-zookeeper.ts';

type Json = Record<string, any>;
type Texts = Readonly<Record<string, string>>;

/** A service in every kind of registry. Native services of a ServiceCenter have their own application. */
export interface Wanted {
  readonly app: string;
  readonly name: string;
}

/** Returns the properties of the instances that a consumer would get; none for an unknown service. */
export async function ask(site: KindOfSite, { app, name }: Wanted): Promise<readonly Texts[]> {
  switch (site.kind) {
    case 'servicecenter': {
      const query = new URLSearchParams({ appId: app, serviceName: name, version: '0.0.0+' });
      const found = await get(`${site.url}/v4/default/registry/instances?${query.toString()}`);
      return ((found?.instances ?? []) as Json[]).map(({ properties }) => properties as Texts);
    }
    case 'eureka': {
      const found = await get(`${site.url}/apps/${name.toUpperCase()}`);
      const instances: Json[] = found?.application?.instance ?? [];
      return instances.map(({ metadata }) => metadata as Texts);
    }
    case 'nacos': {
      const groupName = app === 'default' ? 'DEFAULT_GROUP' : app;
      // With the instances of all clusters, as the SDK returns them to consumers.
      const query = new URLSearchParams({
        namespaceId: 'public',
        pageNo: '1',
        pageSize: '50',
        withInstances: 'true',
        serviceNameParam: name,
        groupNameParam: groupName,
      });
      const found = await get(`${site.url}/v3/admin/ns/service/list?${query.toString()}`);
      return (found.data.pageItems as Json[])
        .filter(({ serviceName }) => serviceName === name)
        .flatMap(({ clusterMap }) => Object.values(clusterMap as Json) as Json[])
        .flatMap(({ hosts }) => hosts as Json[])
        .map(({ metadata }) => metadata as Texts);
    }
    case 'consul': {
      const found = await get(`${site.url}/v1/health/service/${name}`);
      return ((found ?? []) as Json[]).map(({ Service }) => (Service.Meta ?? {}) as Texts);
    }
    case 'zookeeper': {
      const { services, instances } = await readZooKeeper(site.url);
      return instances
        .filter(({ serviceId }) => services.get(serviceId)?.key.split('|')[2] === name)
        .map(({ properties }) => properties);
    }
  }
}

/** Returns the answer; `undefined` if there is no such service. */
async function get(url: string): Promise<any> {
  const answer = await fetch(url, {
    headers: { accept: 'application/json', 'x-domain-name': 'default' },
  });
  const text = await answer.text();
  // For a service that nobody has registered, ServiceCenter answers 400 and Eureka 404.
  if (answer.status === 404 || answer.status === 400) return undefined;
  if (!answer.ok) throw new Error(`${url}: ${answer.status} ${text}`);
  return text === '' ? undefined : JSON.parse(text);
}
