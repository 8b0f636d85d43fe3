// Services in registries that store them. Only a service with our stamp is changed or deleted.

import { serviceKeyText, type ServiceKey } from '../../model/service.ts';
import { readServiceStamp, stampService } from '../../model/stamp.ts';
import { createKeyedLock } from '../../support/keyed-lock.ts';
import type { EnsuredService, ServiceRef, WriteResult } from '../driver.ts';
import { done, failedAs, notOurs, serviceGone } from '../write-failure.ts';
import { retryOvertaken, toDone, toFailure } from './attempts.ts';
import type { ServiceWriter, Sink, StoredService, StoredServices } from './sink.ts';

export interface StoredServiceWriter extends ServiceWriter {
  /** Returns the running update of this service, if any. It never rejects. */
  readonly updating: (key: ServiceKey) => Promise<unknown> | undefined;
}

type Attempt<T = void> = WriteResult<T> | 'overtaken';

export function createStoredServiceWriter<Stored extends StoredService>(
  sink: Pick<Sink<never>, 'failedBy'>,
  services: StoredServices<Stored>,
  cache: { serviceWritten(ref: ServiceRef): void; deleted(ref: ServiceRef): void },
): StoredServiceWriter {
  const lock = createKeyedLock();
  const updates = new Map<string, Promise<unknown>>();

  const withKey = <T>(
    key: ServiceKey,
    mayPeek: boolean,
    signal: AbortSignal,
    write: (existing: Stored | undefined) => Promise<Attempt<T>>,
  ): Promise<WriteResult<T>> =>
    lock.run(serviceKeyText(key), () =>
      retryOvertaken(`write service ${key.name}`, async (isFirst) => {
        signal.throwIfAborted();
        if (isFirst && mayPeek && services.lacks?.(key) === true) return write(undefined);
        const found = await services.find(key, signal);
        signal.throwIfAborted();
        if (!found.ok) return toFailure(sink, found, `look for service ${key.name}`);
        return write(found.value);
      }),
    );

  const withId = (
    ref: ServiceRef,
    signal: AbortSignal,
    write: (existing: Stored | undefined) => Promise<Attempt>,
  ): Promise<WriteResult<void>> => {
    const { domain, project, serviceId } = ref;
    return lock.run(`${domain} ${project} ${serviceId}`, () =>
      retryOvertaken(`write service ${serviceId}`, async () => {
        signal.throwIfAborted();
        const found = await services.get(ref, signal);
        signal.throwIfAborted();
        if (!found.ok) return toFailure(sink, found, `read service ${serviceId}`);
        const foundId = found.value?.serviceId ?? serviceId;
        if (foundId !== serviceId)
          return notOurs(`asked for service ${serviceId}, ${foundId} came`);
        return write(found.value);
      }),
    );
  };

  /** Reports a successful write. */
  const finish = (
    result: Attempt,
    { domain, project }: Omit<ServiceRef, 'serviceId'>,
    { serviceId }: Stored,
    change: keyof typeof cache,
  ): Attempt => {
    if (result !== 'overtaken' && result.ok) cache[change]({ domain, project, serviceId });
    return result;
  };

  return {
    updating: (key) => (updates.size === 0 ? undefined : updates.get(serviceKeyText(key))),

    async ensureService(service, originCluster, signal) {
      signal.throwIfAborted();
      const invalid = services.validate?.(service);
      if (invalid !== undefined) return invalid;
      return withKey<EnsuredService>(service, true, signal, async (existing) => {
        if (existing !== undefined) {
          const { serviceId } = existing;
          return { ok: true, value: { serviceId, created: false, ours: isOurs(existing) } };
        }
        const properties = stampService(service.properties, originCluster);
        const result = await services.create({ ...service, properties }, signal);
        if (result === 'overtaken') return result;
        if (!result.ok) return toFailure(sink, result, `create service ${service.name}`);
        const { serviceId, created } = result.value;
        const { domain, project } = service;
        if (created) cache.serviceWritten({ domain, project, serviceId });
        return result;
      });
    },

    async updateService(service, originCluster, signal) {
      const { name, version } = service;
      const update = withKey(service, false, signal, async (existing) => {
        if (existing === undefined) {
          return failedAs('service-gone', `service ${name} ${version} does not exist`);
        }
        if (!isOurs(existing)) return notOurs(`service ${name} is an application's`);
        const properties = stampService(service.properties, originCluster);
        const wanted = { ...service, serviceId: existing.serviceId, properties };
        const written = await services.update(existing, wanted, signal);
        return finish(
          toDone(sink, written, `change service ${name}`),
          service,
          existing,
          'serviceWritten',
        );
      });
      const key = serviceKeyText(service);
      const settled = update.catch(() => undefined);
      updates.set(key, settled);
      try {
        return await update;
      } finally {
        if (updates.get(key) === settled) updates.delete(key);
      }
    },

    releaseService: (ref, signal) =>
      withId(ref, signal, async (existing) => {
        if (existing === undefined) return serviceGone(ref.serviceId);
        if (!hasStamp(existing)) return done;
        const written = await services.release(existing, signal);
        const result = toDone(sink, written, `release service ${existing.name}`);
        return finish(result, ref, existing, 'serviceWritten');
      }),

    removeService: (ref, signal) =>
      withId(ref, signal, async (existing) => {
        if (existing === undefined) return done;
        if (!hasStamp(existing)) return notOurs(`service ${existing.name} is an application's`);
        const written = await services.delete(existing, signal);
        const result = toDone(sink, written, `remove service ${existing.name}`);
        return finish(result, ref, existing, 'deleted');
      }),
  };
}

function hasStamp({ properties }: StoredService): boolean {
  return readServiceStamp(properties) !== undefined;
}

function isOurs(service: StoredService): boolean {
  return hasStamp(service) && service.hasNatives !== true;
}
