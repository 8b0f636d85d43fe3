// Writes copies, and the services that they need, to the file of copies. Lookups cover the site's own file too, so the
// kit refuses a copy that would hide an entry there.

import { isDeepStrictEqual } from 'node:util';
import {
  conflict,
  done,
  failedAs,
  notOurs,
  serviceGone,
  tooLarge,
  withoutStamp,
  type DriverContext,
  type Instance,
  type InstanceRef,
  type Service,
  type Sink,
  type StoredServices,
  type WriteResult,
  type Written,
} from '@servicecenter-syncer/driver-kit';
import { keyOf } from './copies.ts';
import { serviceIdOf } from './file-format.ts';
import type { Files, Natives } from './files.ts';

/** Longer ones are probably a mistake. */
const maxCopyBytes = 16_384;

export function createSink(files: Files, informer: DriverContext['informer']): Sink<Instance> {
  const { copies } = files;

  async function read<T>(
    signal: AbortSignal,
    use: (natives: Natives) => T,
  ): Promise<WriteResult<T>> {
    const result = await files.read((natives) => {
      signal.throwIfAborted();
      return use(natives);
    });
    if (result.ok) return result;
    const { reason, detail } = result.error;
    return failedAs(reason === 'bad-answer' ? 'server-error' : 'unreachable', detail);
  }

  /** Saves the copies if `change` succeeds. */
  async function write<Outcome extends Written>(
    signal: AbortSignal,
    change: (natives: Natives) => Outcome,
  ) {
    const result = await read(signal, change);
    if (!result.ok) return result;
    const outcome: Written = result.value;
    if (outcome !== 'overtaken' && outcome.ok) {
      await copies.flush();
      informer.hint();
    }
    return result.value;
  }

  const find = (natives: Natives, ref: InstanceRef): Instance | undefined =>
    natives.instances.get(keyOf(ref)) ?? copies.instances.get(keyOf(ref));
  const putService = (service: Service, signal: AbortSignal) =>
    write(signal, () => {
      copies.services.set(service.serviceId, service);
      return done;
    });

  const services: StoredServices<Service> = {
    kind: 'stored',
    validate: ({ name }) =>
      name === '' ? failedAs('invalid', 'a service needs a name') : undefined,
    find: (key, signal) =>
      read(signal, (natives) => {
        const serviceId = serviceIdOf(key);
        const own = natives.services.get(serviceId);
        return own === undefined ? copies.services.get(serviceId) : { ...own, hasNatives: true };
      }),
    // Ours comes first, so that it is released when the site lists the same service.
    get: ({ serviceId }, signal) =>
      read(signal, (natives) => copies.services.get(serviceId) ?? natives.services.get(serviceId)),
    async create(service, signal) {
      const serviceId = serviceIdOf(service);
      const result = await putService({ ...service, serviceId }, signal);
      return result.ok ? { ok: true, value: { serviceId, created: true, ours: true } } : result;
    },
    update: (_existing, service, signal) => putService(service, signal),
    release: (existing, signal) =>
      putService({ ...existing, properties: withoutStamp(existing.properties) }, signal),
    delete: ({ serviceId }, signal) =>
      write(signal, (natives) => {
        if (natives.services.has(serviceId)) return notOurs(`${serviceId} is the site's own`);
        const instances = [...natives.instances.values(), ...copies.instances.values()];
        if (instances.some((each) => each.serviceId === serviceId)) {
          return conflict(`${serviceId} has instances`);
        }
        copies.services.delete(serviceId);
        return done;
      }),
  };

  return {
    services,
    get: (ref, signal) =>
      read(signal, (natives) => {
        const found = find(natives, ref);
        return found === undefined ? [] : [found];
      }),
    decode: (instance) => instance,
    validate: (copy) =>
      JSON.stringify(copy).length > maxCopyBytes
        ? tooLarge(`${copy.instanceId} takes more than ${maxCopyBytes} bytes`)
        : undefined,
    put: ({ ref, copy, existing }, signal) =>
      write(signal, (natives) => {
        const { serviceId } = ref;
        if (!natives.services.has(serviceId) && !copies.services.has(serviceId)) {
          return serviceGone(serviceId);
        }
        if (!isDeepStrictEqual(find(natives, ref), existing)) return 'overtaken';
        copies.put(copy);
        return done;
      }),
    delete: (existing, ref, signal) =>
      write(signal, (natives) => {
        if (!isDeepStrictEqual(find(natives, ref), existing)) return 'overtaken';
        copies.remove(keyOf(ref));
        return done;
      }),
    renew: (refs, signal) =>
      write(signal, () => ({ ok: true, value: refs.filter((ref) => !copies.renew(keyOf(ref))) })),
  };
}
