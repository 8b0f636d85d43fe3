// The requests that write to the simulated registry. Like a ServiceCenter, it carries out whatever it is asked.

import { isDeepStrictEqual } from 'node:util';
import type { Instance, Service } from '../../daemon/model/service.ts';
import { readServiceStamp, withoutStamp } from '../../daemon/model/stamp.ts';
import type { Sink, SinkResult, StoredServices } from '../../daemon/registry/assemble.ts';
import type { InstanceRef, WriteResult } from '../../daemon/registry/driver.ts';
import { conflict, done, serviceGone } from '../../daemon/registry/write-failure.ts';
import type { ModelClient } from './model-client.ts';
import type { ModelRegistry } from './model-registry.ts';

type Write = <T>(signal: AbortSignal, perform: () => WriteResult<T>) => Promise<SinkResult<T>>;

export function createModelSink(
  registry: ModelRegistry,
  client: ModelClient,
  lacks: (ref: InstanceRef) => boolean,
): Sink<Instance> {
  const write: Write = async (signal, perform) => {
    const answer = await client.write(perform, signal);
    return answer.ok ? answer.value : answer;
  };
  return {
    services: serviceSink(registry, client, write),
    decode: (instance) => instance,
    get: (ref, signal) =>
      client.read(() => {
        const held = registry.find(ref);
        return held === undefined ? [] : [held.instance];
      }, signal),
    peek: (ref, intent) => (intent === 'put' && lacks(ref) ? [] : undefined),

    async put({ copy, existing }, signal) {
      if (isDeepStrictEqual(existing, { ...copy, version: existing?.version })) return 'unchanged';
      return write(signal, () => {
        if (!registry.services.has(copy.serviceId)) return serviceGone(copy.serviceId);
        // A registration never changes an existing instance (servicecenter.md §5).
        const isIgnored = existing === undefined && registry.find(copy) !== undefined;
        registry.bookPut(client, copy, isIgnored);
        if (!isIgnored) registry.register(copy.serviceId, copy);
        return done;
      });
    },
    delete: (_instance, ref, signal) =>
      write(signal, () => {
        registry.bookRemoval(ref);
        registry.unregister(ref.serviceId, ref.instanceId);
        return done;
      }),
    renew: (refs, signal) =>
      client.write(
        () => refs.filter((ref) => !registry.renew(ref.serviceId, ref.instanceId)),
        signal,
      ),
  };
}

function serviceSink(
  registry: ModelRegistry,
  client: ModelClient,
  write: Write,
): StoredServices<Service> {
  const change = ({ serviceId }: Service, content: Partial<Service>): WriteResult<void> => {
    const held = registry.services.get(serviceId);
    if (held === undefined) return serviceGone(serviceId);
    const changed = { ...held.service, ...content };
    // Two processes may read the stamp and release the service at the same moment. The second one changes nothing.
    if (isDeepStrictEqual(changed, held.service)) return done;
    registry.bookServiceWrite(held.service);
    held.service = changed;
    return done;
  };
  return {
    kind: 'stored',
    find: (key, signal) => client.read(() => registry.findService(key)?.service, signal),
    get: (ref, signal) => client.read(() => registry.services.get(ref.serviceId)?.service, signal),
    create: (service, signal) =>
      client.write(() => {
        const before = registry.findService(service)?.service;
        const ours = readServiceStamp((before ?? service).properties) !== undefined;
        return { serviceId: registry.putService(service), created: before === undefined, ours };
      }, signal),
    update: (existing, { properties, tags, schemas }, signal) =>
      write(signal, () => change(existing, { properties, tags, schemas })),
    release: (existing, signal) =>
      write(signal, () => change(existing, { properties: withoutStamp(existing.properties) })),
    delete: ({ serviceId, name }, signal) =>
      write(signal, () => {
        const held = registry.services.get(serviceId);
        if (held === undefined) return done;
        if (held.instances.size > 0) return conflict(`service ${name} has instances`);
        registry.bookServiceWrite(held.service);
        registry.services.delete(serviceId);
        return done;
      }),
  };
}
