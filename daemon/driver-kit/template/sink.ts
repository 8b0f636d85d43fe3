// Writes to the registry. Replace the requests with those of your registry. The kit reads before each write, and calls
// `put`, `update` and `delete` only for what is ours.

import { createHash } from 'node:crypto';
import {
  conflict,
  failedAs,
  listOf,
  serviceGone,
  serviceKeyText,
  tooLarge,
  withoutStamp,
  type HttpClient,
  type Instance,
  type Service,
  type ServiceKey,
  type Sink,
  type StoredServices,
} from '@servicecenter-syncer/driver-kit';

const maxCopyBytes = 16_384;

/** Returns the same id for the same key. */
export function serviceIdOf(key: ServiceKey): string {
  const hash = createHash('sha256').update(serviceKeyText(key)).digest('hex');
  return `${key.name}-${hash.slice(0, 12)}`;
}

const pathOf = (...parts: string[]): string => `/${parts.map(encodeURIComponent).join('/')}`;
const instancePath = ({ serviceId, instanceId }: Pick<Instance, 'serviceId' | 'instanceId'>) =>
  pathOf('instances', serviceId, instanceId);

export function createSink(http: HttpClient): Sink<Instance> {
  const put = (path: string, value: unknown, signal: AbortSignal) =>
    http.json({ method: 'PUT', path, body: JSON.stringify(value), signal }, () => undefined);
  const remove = (path: string, signal: AbortSignal) =>
    http.json({ method: 'DELETE', path, signal }, () => undefined);
  // This registry answers `null` for what does not exist.
  const getService = (serviceId: string, signal: AbortSignal) =>
    http.json(
      { method: 'GET', path: pathOf('services', serviceId), signal },
      (body) => (body as Service | null) ?? undefined,
    );
  const putService = (service: Service, signal: AbortSignal) =>
    put(pathOf('services', service.serviceId), service, signal);

  const services: StoredServices<Service> = {
    kind: 'stored',
    validate: ({ name }) => (name === '' ? failedAs('invalid', 'the name is empty') : undefined),
    find: (key, signal) => getService(serviceIdOf(key), signal),
    get: ({ serviceId }, signal) => getService(serviceId, signal),
    async create(service, signal) {
      const serviceId = serviceIdOf(service);
      const result = await putService({ ...service, serviceId }, signal);
      return result.ok ? { ok: true, value: { serviceId, created: true, ours: true } } : result;
    },
    update: (_existing, service, signal) => putService(service, signal),
    release: (existing, signal) =>
      putService({ ...existing, properties: withoutStamp(existing.properties) }, signal),
    async delete({ serviceId }, signal) {
      const path = pathOf('instances', serviceId);
      const list = await http.json({ method: 'GET', path, signal }, (body) => listOf(body, path));
      if (!list.ok) return list;
      if (list.value.length > 0) return conflict(`${serviceId} has instances`);
      return remove(pathOf('services', serviceId), signal);
    },
  };

  return {
    services,
    get: (ref, signal) =>
      http.json({ method: 'GET', path: instancePath(ref), signal }, (body) =>
        body === null ? [] : [body as Instance],
      ),
    // This registry stores the common model as it is.
    decode: (instance) => instance,
    validate(copy) {
      const bytes = Buffer.byteLength(JSON.stringify(copy));
      return bytes > maxCopyBytes ? tooLarge(`${copy.instanceId} takes ${bytes} bytes`) : undefined;
    },
    async put({ copy }, signal) {
      const service = await getService(copy.serviceId, signal);
      if (!service.ok) return service;
      if (service.value === undefined) return serviceGone(copy.serviceId);
      return put(instancePath(copy), copy, signal);
    },
    delete: (_existing, ref, signal) => remove(instancePath(ref), signal),
    renew: (refs, signal) =>
      http.json({ method: 'POST', path: '/renew', body: JSON.stringify(refs), signal }, (body) => {
        const unknown = new Set(listOf(body, 'the indexes of unknown instances'));
        return refs.filter((_ref, index) => unknown.has(index));
      }),
  };
}
