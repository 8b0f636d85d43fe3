// The application of the conformance suite, which uses every field of the common model. It writes the annotations that
// the driver documents. Kubernetes has no leases, so this file removes instances that were not renewed in time, as a
// controller would.

import { contentTextOf } from '../../../daemon/registry/codec/service-content.ts';
import {
  encodeSlice,
  prefixed,
  sliceNameOf,
} from '../../../daemon/registry/drivers/kubernetes/codec.ts';
import { hostAndPortsOf } from '../../../daemon/registry/drivers/kubernetes/shape/ports.ts';
import {
  asObjectName,
  identityAnnotations,
  parseServiceId,
  serviceIdOf,
  type Identity,
} from '../../../daemon/registry/drivers/kubernetes/service-id.ts';
import { leaseSecondsOf, type Instance, type Service } from '../../../daemon/model/service.ts';
import type { InstanceRef, ServiceRef } from '../../../daemon/registry/driver.ts';
import {
  kubernetesTargets,
  type ServiceJson,
  type SliceJson,
} from '../../contract/consumers/readers.ts';
import type { NativeApplication } from '../../contract/native-application.ts';
import type { ApiServer } from './api-server.ts';

export interface KubernetesNative extends NativeApplication {
  /** Deletes everything in its namespace. */
  lose(): Promise<void>;
  close(): void;
}

/** Returns an application whose Services are in `namespace`. */
export function kubernetesNative(server: ApiServer, namespace: string): KubernetesNative {
  const services = new Map<string, { readonly identity: Identity; readonly service: Service }>();
  const instances = new Map<string, Instance>();
  const leases = new Map<string, { readonly ref: InstanceRef; endsMs: number; leaseMs: number }>();
  const servicesPath = `/api/v1/namespaces/${namespace}/services`;
  const slicesPath = `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`;

  const keyOf = ({
    serviceId,
    instanceId,
  }: Pick<InstanceRef, 'serviceId' | 'instanceId'>): string => `${serviceId}/${instanceId}`;
  const identityIn = (serviceId: string): Identity => {
    const identity = parseServiceId(serviceId);
    if (identity === undefined) throw new Error(`invalid service id: ${serviceId}`);
    return identity;
  };
  const nameOf = (ref: InstanceRef): string =>
    `${slicesPath}/${sliceNameOf(identityIn(ref.serviceId), ref.instanceId)}`;
  const bodyOf = (identity: Identity, service: Service) => ({
    metadata: {
      name: identity.place.name,
      annotations: prefixed({
        ...identityAnnotations(identity),
        content: contentTextOf({ from: undefined, service }),
      }),
    },
    spec: { selector: { app: 'orders' }, ports: [{ name: 'http', port: 80 }] },
  });
  const forget = async (ref: InstanceRef): Promise<void> => {
    await server.call('DELETE', nameOf(ref));
  };
  const reaping = setInterval(() => {
    for (const [key, { ref, endsMs }] of leases) {
      if (performance.now() < endsMs) continue;
      leases.delete(key);
      void forget(ref).catch(() => undefined);
    }
  }, 200);
  reaping.unref();

  const write = async (ref: InstanceRef, instance: Instance): Promise<void> => {
    const identity = identityIn(ref.serviceId);
    const { host, ports } = hostAndPortsOf(instance.endpoints);
    const target = { address: host, ports, reserve: false };
    const body = encodeSlice(identity, instance, undefined, target, undefined);
    // Create the slice again if it has expired or was lost.
    await server.call('PUT', nameOf(ref), body).catch(() => server.call('POST', slicesPath, body));
    instances.set(keyOf(ref), instance);
  };
  const change = async (ref: InstanceRef, part: Partial<Instance>): Promise<void> => {
    const there = instances.get(keyOf(ref));
    if (there === undefined) throw new Error(`never registered: ${keyOf(ref)}`);
    await write(ref, { ...there, ...part });
  };
  const changeService = async (
    { serviceId }: ServiceRef,
    part: Partial<Service>,
  ): Promise<void> => {
    const there = services.get(serviceId);
    if (there === undefined) throw new Error(`never registered: ${serviceId}`);
    const service = { ...there.service, ...part };
    services.set(serviceId, { ...there, service });
    const path = `${servicesPath}/${there.identity.place.name}`;
    // 1.21 demands the version and the cluster IP in an update.
    const stored = (await server.call('GET', path)) as { metadata: object };
    const { metadata } = bodyOf(there.identity, service);
    await server.call('PUT', path, { ...stored, metadata: { ...stored.metadata, ...metadata } });
  };

  return {
    async registerService(service) {
      const { domain, project, environment, app, name, version } = service;
      const key = { domain, project, environment, app, name, version };
      const taken = [...services.values()].map(({ identity }) => identity.place.name);
      const plain = asObjectName(name);
      const again = [...services.values()].some(
        (each) => each.identity.key.name === name && each.identity.key.version === version,
      );
      const isOther = taken.includes(plain) && !again;
      const place = { namespace, name: isOther ? asObjectName(`${name}-${version}`) : plain };
      const identity = { place, key };
      const serviceId = serviceIdOf(identity);
      // Like `kubectl apply --server-side`, because a copy may have this name.
      const body = { apiVersion: 'v1', kind: 'Service', ...bodyOf(identity, service) };
      await server.call('PATCH', `${servicesPath}/${place.name}?fieldManager=kubectl`, body);
      services.set(serviceId, { identity, service });
      return { domain, project, serviceId };
    },
    async registerInstance(service, instance) {
      const ref = { ...service, instanceId: instance.instanceId };
      await write(ref, instance);
      const leaseMs = leaseSecondsOf(instance) * 1_000;
      leases.set(keyOf(ref), { ref, endsMs: performance.now() + leaseMs, leaseMs });
      return ref;
    },
    async renew(ref) {
      const lease = leases.get(keyOf(ref));
      if (lease === undefined) throw new Error(`renew ${ref.instanceId}: its lease has ended`);
      lease.endsMs = performance.now() + lease.leaseMs;
    },
    async removeInstance(ref) {
      leases.delete(keyOf(ref));
      instances.delete(keyOf(ref));
      await forget(ref);
    },
    setStatus: (ref, status) => change(ref, { status }),
    setProperties: (ref, properties) => change(ref, { properties }),
    setServiceProperties: (ref, properties) => changeService(ref, { properties }),
    setTags: (ref, tags) => changeService(ref, { tags }),
    async setSchema(ref, id, text, summary) {
      const schemas = services.get(ref.serviceId)?.service.schemas ?? [];
      await changeService(ref, {
        schemas: schemas.map((schema) => (schema.id === id ? { id, summary, text } : schema)),
      });
    },
    async removeService({ serviceId }) {
      const { place } = identityIn(serviceId);
      await server.call('DELETE', `${servicesPath}/${place.name}`);
      services.delete(serviceId);
    },
    async instanceIds({ serviceId }) {
      const { items } = (await server.call('GET', slicesPath)) as {
        readonly items: readonly { readonly metadata: { readonly name: string } }[];
      };
      const names = new Set(items.map(({ metadata }) => metadata.name));
      const known = [...instances.keys()].map((key) => key.slice(key.indexOf('/') + 1));
      const identity = identityIn(serviceId);
      const all = new Set([...known, ...copyIds(items)]);
      return [...all].filter((id) => names.has(sliceNameOf(identity, id)));
    },
    async lookUp(name) {
      const [service = '', inNamespace = namespace] = name.split('.');
      const selector = `labelSelector=kubernetes.io/service-name=${service}`;
      const found = await server.call(
        'GET',
        `/api/v1/namespaces/${inNamespace}/services/${service}`,
      );
      const { items } = (await server.call(
        'GET',
        `/apis/discovery.k8s.io/v1/namespaces/${inNamespace}/endpointslices?${selector}`,
      )) as { items: SliceJson[] };
      return kubernetesTargets(found as ServiceJson, items);
    },
    async lose() {
      leases.clear();
      instances.clear();
      services.clear();
      await server.call('DELETE', slicesPath);
      const { items } = (await server.call('GET', servicesPath)) as {
        readonly items: readonly { readonly metadata: { readonly name: string } }[];
      };
      for (const { metadata } of items)
        await server.call('DELETE', `${servicesPath}/${metadata.name}`);
    },
    close: () => clearInterval(reaping),
  };
}

function copyIds(items: readonly object[]): readonly string[] {
  return items.flatMap((item) => {
    const { metadata } = item as {
      readonly metadata: { readonly annotations?: Record<string, string> };
    };
    const text = metadata.annotations?.['servicecenter-syncer/instance'];
    return text === undefined ? [] : [(JSON.parse(text) as { instanceId: string }).instanceId];
  });
}
