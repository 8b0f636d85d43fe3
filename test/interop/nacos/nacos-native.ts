// The application of the contract suite, which uses every field of the common model. It writes the metadata keys that
// the driver documents. The unit tests and e2e.test.ts cover applications without these keys. Each call resolves once
// the list of the server shows the change.

import type { Instance, Service } from '../../../daemon/model/service.ts';
import type { InstanceRef, ServiceRef } from '../../../daemon/registry/driver.ts';
import { createApi, type NacosApi } from '../../../daemon/registry/drivers/nacos/api.ts';
import {
  encodeInstance,
  idOf,
  sameRegistration,
} from '../../../daemon/registry/drivers/nacos/codec.ts';
import { createNacosClient } from '../../../daemon/registry/drivers/nacos/client.ts';
import { sameAddress } from '../../../daemon/registry/drivers/nacos/endpoints.ts';
import { nacosSettings } from '../../../daemon/registry/drivers/nacos/options.ts';
import {
  identityFor,
  parseServiceId,
  serviceIdOf,
} from '../../../daemon/registry/drivers/nacos/service-id.ts';
import type { NacosInstance } from '../../../daemon/registry/drivers/nacos/wire.ts';
import { nacosTargets, type NacosJson } from '../../contract/consumers/readers.ts';
import { sampleInstance, type NativeApplication } from '../../contract/native-application.ts';
import { poll } from '../../support/poll.ts';

/** In Nacos, a service needs an instance. This one only keeps the service there, with a lease of ten days. */
const anchorCheck = { mode: 'push', port: 0, interval: 86_400, times: 9, url: '' } as const;
const anchorPrefix = 'anchor-';
/** Lists show writes after half a second, or much later on a busy machine. */
const listedLimitMs = 30_000;
const never = new AbortController().signal;

export interface NacosNative extends NativeApplication {
  readonly api: NacosApi;
  /** Removes everything that anybody has registered. */
  wipe(): Promise<void>;
  close(): Promise<void>;
}

/** Creates namespaces with these ids. At a server without a console, they need not exist. */
export async function createNamespaces(base: string, ...ids: readonly string[]): Promise<void> {
  for (const id of ids) {
    const body = new URLSearchParams({
      namespaceId: id,
      customNamespaceId: id,
      namespaceName: `${id}-by-name`,
    });
    const post = (path: string) => fetch(base + path, { method: 'POST', body });
    let answer = await post('/v3/admin/core/namespace');
    if (answer.status === 404) answer = await post('/v1/console/namespaces');
    if (!answer.ok && answer.status !== 404) throw new Error(await answer.text());
  }
}

/** Registers or removes an instance as an SDK 1.x does. */
export async function callV1(
  base: string,
  method: 'POST' | 'DELETE',
  query: string,
): Promise<void> {
  const text = await (await fetch(`${base}/v1/ns/instance?${query}`, { method })).text();
  if (text !== 'ok') throw new Error(text);
}

/** Returns what a consumer with an SDK 1.x gets. */
export async function consumedAt(base: string, query: string): Promise<NacosJson[]> {
  const answer = await fetch(`${base}/v1/ns/instance/list?${query}`);
  return ((await answer.json()) as { hosts: NacosJson[] }).hosts;
}

/** Returns an application for the server at `base`, in the namespaces for `projects`. */
export function nacosNative(
  base: string,
  namespace: string,
  projects: readonly string[],
): NacosNative {
  const settings = nacosSettings({ addresses: [base], namespace });
  const http = createNacosClient(settings, {
    interrupted: () => undefined,
    answered: () => undefined,
  });
  const api = createApi(http, settings);
  /** The last registrations, by service id and instance id. Every change has to repeat the whole registration. */
  const said = new Map<string, { instance: Instance; service: Service | undefined }>();
  const services = new Map<string, Service>();

  const good = <T>(result: { ok: true; value: T } | { ok: false; error: unknown }): T => {
    if (!result.ok) throw new Error(JSON.stringify(result.error));
    return result.value;
  };
  const identityIn = ({ serviceId }: Pick<ServiceRef, 'serviceId'>) => {
    const identity = parseServiceId(serviceId);
    if (identity === undefined) throw new Error(`invalid service id: ${serviceId}`);
    return identity;
  };
  const keyOf = (ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>): string =>
    `${ref.serviceId}/${ref.instanceId}`;
  const registration = (
    ref: ServiceRef,
    instance: Instance,
    service: Service | undefined,
  ): NacosInstance => {
    const content = service === undefined ? undefined : { from: undefined, service };
    return encodeInstance({ ...instance, serviceId: ref.serviceId }, identityIn(ref), content);
  };
  const list = async (ref: ServiceRef): Promise<readonly NacosInstance[]> =>
    good(await api.service(identityIn(ref).location));
  const target = (ref: InstanceRef): NacosInstance => {
    const known = said.get(keyOf(ref));
    if (known === undefined) throw new Error(`never registered: ${keyOf(ref)}`);
    return registration(ref, known.instance, known.service);
  };

  const register = async (
    ref: ServiceRef,
    instance: Instance,
    service: Service | undefined,
  ): Promise<InstanceRef> => {
    const at = { ...ref, instanceId: instance.instanceId };
    const wanted = registration(ref, instance, service);
    const before = said.has(keyOf(at)) ? target(at) : wanted;
    good(await api.replace(sameAddress(before, wanted) ? before : wanted, wanted, never));
    said.set(keyOf(at), { instance, service });
    await poll(async () => {
      const there = (await list(ref)).find((each) => idOf(each) === instance.instanceId);
      return there !== undefined && sameRegistration(there, wanted) ? true : undefined;
    }, listedLimitMs);
    return at;
  };
  const remove = async (ref: ServiceRef, instance: NacosInstance): Promise<void> => {
    good(await api.deregister(instance, never));
    await poll(async () => {
      const there = (await list(ref)).some((each) => idOf(each) === idOf(instance));
      return there ? undefined : true;
    }, listedLimitMs);
  };
  const anchor = async (ref: ServiceRef, service: Service): Promise<void> => {
    services.set(ref.serviceId, service);
    const instance = sampleInstance({
      instanceId: anchorPrefix + service.name,
      endpoints: [`rest://anchor-${service.name}:1`],
      healthCheck: anchorCheck,
      properties: {},
      version: service.version,
    });
    await register(ref, instance, service);
  };
  const change = async (ref: InstanceRef, part: Partial<Instance>): Promise<void> => {
    const known = said.get(keyOf(ref));
    if (known === undefined) throw new Error(`never registered: ${keyOf(ref)}`);
    await register(ref, { ...known.instance, ...part }, known.service);
  };
  const changeService = async (ref: ServiceRef, part: Partial<Service>): Promise<void> => {
    const service = services.get(ref.serviceId);
    if (service === undefined) throw new Error(`never registered: ${ref.serviceId}`);
    await anchor(ref, { ...service, ...part });
  };

  return {
    api,
    async registerService(service) {
      const { domain, project } = service;
      const serviceId = serviceIdOf(identityFor(service, projects));
      const ref = { domain, project, serviceId };
      await anchor(ref, service);
      return ref;
    },
    registerInstance: (service, instance) => register(service, instance, undefined),
    async renew(ref) {
      if (!good(await api.renew(target(ref), never))) throw new Error(`unknown: ${keyOf(ref)}`);
    },
    async removeInstance(ref) {
      await remove(ref, target(ref));
      said.delete(keyOf(ref));
    },
    setStatus: (ref, status) => change(ref, { status }),
    setProperties: (ref, properties) => change(ref, { properties }),
    setServiceProperties: (ref, properties) => changeService(ref, { properties }),
    setTags: (ref, tags) => changeService(ref, { tags }),
    async setSchema(ref, id, text, summary) {
      const schemas = services.get(ref.serviceId)?.schemas ?? [];
      await changeService(ref, {
        schemas: schemas.map((schema) => (schema.id === id ? { id, summary, text } : schema)),
      });
    },
    async removeService(ref) {
      for (const instance of await list(ref)) await remove(ref, instance);
    },
    async instanceIds(service) {
      return (await list(service)).map(idOf).filter((id) => !id.startsWith(anchorPrefix));
    },
    async lookUp(name) {
      const query = new URLSearchParams({ serviceName: name, namespaceId: namespace }).toString();
      const current = await fetch(`${base}/v3/client/ns/instance/list?${query}`);
      const body = (await current.json()) as { data?: NacosJson[] };
      if (current.status !== 404) return nacosTargets(body.data ?? []);
      return nacosTargets(await consumedAt(base, query));
    },
    async wipe() {
      for (const project of projects) {
        await poll(async () => {
          const all = good(await api.all(project));
          for (const each of all) good(await api.deregister(each, never));
          return all.length === 0 ? true : undefined;
        }, listedLimitMs);
      }
    },
    close: () => http.close(),
  };
}
