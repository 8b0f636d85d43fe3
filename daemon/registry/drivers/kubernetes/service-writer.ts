// Writes services. Those of applications are their own Services. Ours exist while they have copies
// (registry/writer/services.ts), and several versions share one name.

import type { Instance, Service } from '../../../model/service.ts';
import { hash52 } from '../../../support/hash.ts';
import { createImpliedServices, type ServiceWriter } from '../../writer/services.ts';
import type { KeyedLock } from '../../../support/keyed-lock.ts';
import type { ServiceCatalogue } from '../../writer/service-catalog.ts';
import { done, failedAs, failedBy, type Failed } from '../../http/write-failure.ts';
import type { Client } from './client.ts';
import { isOurs, takesCopies, decodeSlice } from './codec.ts';
import type { InstanceWriter } from './sink.ts';
import { objectKey, serviceShape, sliceShape } from './wire.ts';
import type { Reader } from './source.ts';
import {
  asServiceName,
  familyOf,
  identityOf,
  parseServiceId,
  serviceIdOf,
  type Identity,
  type ObjectName,
} from './service-id.ts';
import type { Settings } from './settings.ts';
import { isMissing, type ManagedServices } from './managed-services.ts';

interface ServiceWriterParts {
  readonly client: Client;
  readonly reader: Reader;
  readonly settings: Settings;
  readonly catalogue: ServiceCatalogue;
  readonly lock: KeyedLock;
  readonly managed: Pick<ManagedServices, 'clear'>;
  readonly rewriteInstance: InstanceWriter['rewriteInstance'];
}

/** Shows that a service exists: an instance, or the Service of an application. */
interface Found {
  readonly instance: Instance | undefined;
  readonly origin: string | undefined;
  readonly content: string | undefined;
}

export function createServiceWriter(parts: ServiceWriterParts): ServiceWriter {
  const { client, reader, settings, catalogue, lock } = parts;
  /** Places that were assigned but have no Service yet. */
  const claims = new Map<string, string>();

  const newPlace = (service: Service): ObjectName => {
    const { name, app, environment } = service;
    const family = familyOf(service);
    const wanted = settings.namespaceOf(app);
    // Unlike the name of a Service, that of a namespace may begin with a digit.
    const namespace = /^[a-z0-9-]{1,63}$/.test(wanted) ? wanted : asServiceName(wanted);
    const names = [
      asServiceName(name),
      asServiceName(`${name}-${app}`),
      asServiceName(`${name}-${app}-${environment}`),
      `${asServiceName(name).slice(0, 50)}-${hash52(family).toString(36).slice(0, 10)}`,
    ];
    const free = names.find((each) => {
      const key = objectKey({ namespace, name: each });
      const there = reader.view.group(key)?.service;
      const owner =
        there === undefined
          ? claims.get(key)
          : familyOf(identityOf(there.metadata, there.metadata.annotations).key);
      const isUsable = there === undefined || takesCopies(there);
      return isUsable && (owner === undefined || owner === family);
    });
    const place = { namespace, name: free ?? names.at(-1) ?? asServiceName(name) };
    claims.set(objectKey(place), family);
    return place;
  };

  const writer = createImpliedServices<Identity, Found>({
    catalogue,
    lock,
    refusal,
    isCopy: ({ origin }) => origin !== undefined,
    placeOf(service) {
      const { domain, project, environment, app, name, version } = service;
      const key = { domain, project, environment, app, name, version };
      return { place: reader.view.placeOf(key) ?? newPlace(service), key };
    },
    idOf: serviceIdOf,
    parseId: parseServiceId,

    async instancesOf(identity, signal) {
      const { place } = identity;
      const serviceId = serviceIdOf(identity);
      const selector = encodeURIComponent(`kubernetes.io/service-name=${place.name}`);
      const folder = `/apis/discovery.k8s.io/v1/namespaces/${place.namespace}/endpointslices`;
      const path = `/api/v1/namespaces/${place.namespace}/services/${place.name}`;
      const [object, slices] = await Promise.all([
        client.call('GET', path, undefined, signal),
        client.call('GET', `${folder}?labelSelector=${selector}`, undefined, signal),
      ]);
      signal.throwIfAborted();
      if (!slices.ok) return failedBy(slices.error, `look for service ${serviceId}`);
      if (!object.ok && !isMissing(object)) {
        return failedBy(object.error, `look for service ${serviceId}`);
      }
      const { items } = slices.value as { readonly items?: readonly unknown[] | null };
      const found: Found[] = (items ?? []).flatMap((item) => {
        const told = decodeSlice(sliceShape.parse(item));
        return told?.instance.serviceId === serviceId ? [told] : [];
      });
      if (object.ok) {
        const service = serviceShape.parse(object.value);
        const own = serviceIdOf(identityOf(service.metadata, service.metadata.annotations));
        if (own === serviceId && !isOurs(service)) {
          found.push({ instance: undefined, origin: undefined, content: undefined });
        }
      }
      return { ok: true, value: found };
    },

    async rewrite(identity, instances, signal) {
      const text = catalogue.contentTextOf(serviceIdOf(identity));
      const old = instances.flatMap(({ instance, origin, content }) =>
        instance === undefined || origin === undefined || content === text ? [] : [instance],
      );
      const results = await Promise.all(
        old.map(({ serviceId, instanceId }) => {
          const { domain, project } = identity.key;
          return parts.rewriteInstance({ domain, project, serviceId, instanceId }, signal);
        }),
      );
      return results.find(({ ok }) => !ok) ?? done;
    },
  });
  return {
    ...writer,
    async removeService(ref, signal) {
      const removed = await writer.removeService(ref, signal);
      const identity = parseServiceId(ref.serviceId);
      if (!removed.ok || identity === undefined) return removed;
      claims.delete(objectKey(identity.place));
      await parts.managed.clear(identity.place, signal);
      return removed;
    },
  };
}

function refusal({ name }: Service): Failed | undefined {
  if (name !== '') return undefined;
  return failedAs('invalid', 'the service name is empty; rename it by an import rule');
}
