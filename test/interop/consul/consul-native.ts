// The application of the conformance suite, which uses every field of the common model. It has its own node, and writes
// the metadata keys that the driver documents. Consul has no leases, so this file removes instances that were not
// renewed in time, as an orchestrator would.

import { leaseSecondsOf, type Instance, type Service } from '../../../daemon/model/service.ts';
import type { InstanceRef, ServiceRef } from '../../../daemon/registry/driver.ts';
import { contentTextOf } from '../../../daemon/registry/codec/service-content.ts';
import { encodeInstance, entryIdOf } from '../../../daemon/registry/drivers/consul/codec.ts';
import {
  identityFor,
  parseServiceId,
  serviceIdOf,
} from '../../../daemon/registry/drivers/consul/service-id.ts';
import { consulTarget, type ConsulJson } from '../../contract/consumers/readers.ts';
import { sampleInstance, type NativeApplication } from '../../contract/native-application.ts';

/** In Consul, a service needs an instance. This one only keeps the service there. */
const anchorPrefix = 'anchor-';
const host = 'application-host';
/** An agent gives its node an id. Without one, two registrations there cannot be told apart. */
const hostId = '5f7a9c1e-2b4d-4e6f-8a0b-1c2d3e4f5a6b';

export interface ConsulNative extends NativeApplication {
  close(): void;
}

/** Returns an application for the server at `base`. Its calls throw if the server rejects them. */
export function consulNative(base: string): ConsulNative {
  /** The last registrations, by service id and instance id. Every change has to repeat the whole registration. */
  const said = new Map<string, { instance: Instance; service: Service | undefined }>();
  const services = new Map<string, Service>();
  const leases = new Map<string, { readonly ref: InstanceRef; endsMs: number; leaseMs: number }>();

  const call = async (method: string, path: string, body?: object): Promise<unknown> => {
    const answer = await fetch(`${base}/v1${path}`, {
      method,
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`);
    return text === '' ? undefined : JSON.parse(text);
  };
  const keyOf = (ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>): string =>
    entryIdOf(ref.serviceId, ref.instanceId);
  const deregister = async (ref: InstanceRef): Promise<void> => {
    await call('PUT', '/catalog/deregister', { Node: host, ServiceID: keyOf(ref) });
  };

  const reaping = setInterval(() => {
    for (const [key, { ref, endsMs }] of leases) {
      if (performance.now() < endsMs) continue;
      leases.delete(key);
      // The server may be down. Try again later.
      void deregister(ref).catch(() => leases.set(key, { ref, endsMs: 0, leaseMs: 0 }));
    }
  }, 200);
  reaping.unref();

  const register = async (
    ref: ServiceRef,
    instance: Instance,
    service: Service | undefined,
  ): Promise<InstanceRef> => {
    const identity = parseServiceId(ref.serviceId);
    if (identity === undefined) throw new Error(`invalid service id: ${ref.serviceId}`);
    const content = service === undefined ? undefined : contentTextOf({ from: undefined, service });
    const full = { ...instance, serviceId: ref.serviceId };
    const entry = encodeInstance(full, identity, content);
    if (!entry.meta.fits) throw new Error(`${instance.instanceId} does not fit`);
    const at = { ...ref, instanceId: instance.instanceId };
    const checkId = `status:${entry.id}`;
    await call('PUT', '/catalog/register', {
      Node: host,
      ID: hostId,
      Address: '10.9.9.9',
      SkipNodeUpdate: true,
      Service: {
        ID: entry.id,
        Service: entry.name,
        Address: entry.address,
        Port: entry.port,
        Tags: entry.tags,
        Weights: { Passing: entry.weights.passing, Warning: entry.weights.warning },
        Meta: entry.meta.pairs,
      },
      Check: {
        Node: host,
        CheckID: checkId,
        Name: 'status',
        Status: entry.status === 'UP' ? 'passing' : 'critical',
        ServiceID: entry.id,
      },
    });
    said.set(keyOf(at), { instance: full, service });
    return at;
  };
  const entries = async (ref: ServiceRef): Promise<readonly string[]> => {
    const name = parseServiceId(ref.serviceId)?.name ?? '';
    const answer = (await call('GET', `/catalog/service/${encodeURIComponent(name)}`)) as {
      ServiceID: string;
    }[];
    const prefix = `${ref.serviceId}/`;
    return answer
      .map(({ ServiceID }) => ServiceID)
      .filter((id) => id.startsWith(prefix))
      .map((id) => id.slice(prefix.length));
  };
  const anchor = async (ref: ServiceRef, service: Service): Promise<void> => {
    services.set(ref.serviceId, service);
    const instance = sampleInstance({ instanceId: anchorPrefix + service.name });
    await register(ref, { ...instance, version: service.version }, service);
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
    async registerService(service) {
      const { domain, project } = service;
      const ref = { domain, project, serviceId: serviceIdOf(identityFor(service)) };
      await anchor(ref, service);
      return ref;
    },
    async registerInstance(service, instance) {
      const ref = await register(service, instance, undefined);
      const leaseMs = leaseSecondsOf(instance) * 1_000;
      leases.set(keyOf(ref), { ref, endsMs: performance.now() + leaseMs, leaseMs });
      return ref;
    },
    async renew(ref) {
      const lease = leases.get(keyOf(ref));
      if (lease === undefined) throw new Error(`renew ${ref.instanceId}: its lease has ended`);
      await call('GET', '/status/leader');
      lease.endsMs = performance.now() + lease.leaseMs;
    },
    async removeInstance(ref) {
      said.delete(keyOf(ref));
      leases.delete(keyOf(ref));
      await deregister(ref);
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
      for (const instanceId of await entries(ref)) await deregister({ ...ref, instanceId });
    },
    async instanceIds(service) {
      const all = await entries(service);
      return all.filter((id) => !id.startsWith(anchorPrefix));
    },
    async lookUp(name) {
      const found = await call('GET', `/health/service/${encodeURIComponent(name)}?passing`);
      return (found as { Service: ConsulJson }[]).map(({ Service }) => consulTarget(Service));
    },
    close: () => clearInterval(reaping),
  };
}
