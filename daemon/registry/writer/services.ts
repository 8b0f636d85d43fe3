// Services for registries that only know instances. A service exists while it has instances, and is
// ours while all of them are copies. Its content is written on these copies (registry/codec/service-content.ts). A
// service without instances exists only in the catalogue.

import { serviceKeyText, type Service, type ServiceKey } from '../../model/service.ts';
import type { RegistryDriver, WriteResult } from '../driver.ts';
import type { KeyedLock } from '../../support/keyed-lock.ts';
import type { ServiceCatalogue } from './service-catalog.ts';
import { conflict, done, notOurs, serviceGone, type Failed } from '../http/write-failure.ts';

export type ServiceWriter = Pick<
  RegistryDriver,
  'ensureService' | 'updateService' | 'releaseService' | 'removeService'
>;

/** What a kind of registry provides for that. `Identity` is the place and the key of a service. */
export interface ImpliedServices<Identity extends { readonly key: ServiceKey }, Instance> {
  readonly catalogue: ServiceCatalogue;
  readonly lock: KeyedLock;
  /** Why no service of this name can stand there. */
  refusal(service: Service): Failed | undefined;
  /** Where a service is, or goes. */
  placeOf(service: Service): Identity;
  idOf(identity: Identity): string;
  /** `undefined`: no id of ours. */
  parseId(serviceId: string): Identity | undefined;
  /** The instances that a service has now, past all caches. */
  instancesOf(identity: Identity, signal: AbortSignal): Promise<WriteResult<readonly Instance[]>>;
  isCopy(instance: Instance): boolean;
  /** Puts the content that the catalogue wants on every copy among `instances` with another. */
  rewrite(
    identity: Identity,
    instances: readonly Instance[],
    signal: AbortSignal,
  ): Promise<WriteResult<void>>;
}

/** Returns the writer of services. */
export function createImpliedServices<Identity extends { readonly key: ServiceKey }, Instance>(
  kind: ImpliedServices<Identity, Instance>,
): ServiceWriter {
  const { catalogue, lock } = kind;
  const areCopies = (instances: readonly Instance[]): boolean =>
    instances.every((each) => kind.isCopy(each));
  return {
    async ensureService(service, originCluster, signal) {
      signal.throwIfAborted();
      const refused = kind.refusal(service);
      if (refused !== undefined) return refused;
      const identity = kind.placeOf(service);
      const serviceId = kind.idOf(identity);
      return lock.run(serviceKeyText(service), async () => {
        const found = await kind.instancesOf(identity, signal);
        if (!found.ok) return found;
        const exists = found.value.length > 0 || catalogue.get(serviceId) !== undefined;
        if (!exists) catalogue.set(serviceId, { from: originCluster, service });
        return { ok: true, value: { serviceId, created: !exists, ours: areCopies(found.value) } };
      });
    },

    async updateService(service, originCluster, signal) {
      signal.throwIfAborted();
      const identity = kind.placeOf(service);
      const serviceId = kind.idOf(identity);
      return lock.run(serviceKeyText(service), async () => {
        const found = await kind.instancesOf(identity, signal);
        if (!found.ok) return found;
        if (found.value.length === 0 && catalogue.get(serviceId) === undefined) {
          return serviceGone(serviceId);
        }
        if (!areCopies(found.value)) return notOurs(`service ${service.name} is an application's`);
        catalogue.set(serviceId, { from: originCluster, service });
        return kind.rewrite(identity, found.value, signal);
      });
    },

    async releaseService(ref, signal) {
      signal.throwIfAborted();
      const identity = kind.parseId(ref.serviceId);
      if (identity === undefined) return serviceGone(ref.serviceId);
      return lock.run(serviceKeyText(identity.key), async () => {
        const found = await kind.instancesOf(identity, signal);
        if (!found.ok) return found;
        if (found.value.length === 0) return serviceGone(ref.serviceId);
        if (areCopies(found.value)) {
          return conflict(`service ${ref.serviceId} has no instance of an application`);
        }
        // The application's own instance has made it native; the copies need not carry it any more.
        catalogue.forget(ref.serviceId);
        return done;
      });
    },

    async removeService(ref, signal) {
      signal.throwIfAborted();
      const identity = kind.parseId(ref.serviceId);
      if (identity === undefined) return done;
      return lock.run(serviceKeyText(identity.key), async () => {
        const found = await kind.instancesOf(identity, signal);
        if (!found.ok) return found;
        if (found.value.length > 0) {
          return !areCopies(found.value) && catalogue.get(ref.serviceId) === undefined
            ? notOurs(`service ${ref.serviceId} is an application's`)
            : conflict(`service ${ref.serviceId} has ${found.value.length} instances`);
        }
        // Without instances there is nothing in the registry to remove.
        catalogue.forget(ref.serviceId);
        return done;
      });
    },
  };
}
