// A service in Eureka consists of an application's instances with the same identity
// (registry/writer/services.ts). The metadata of its copies contains everything else.

import type { Service } from '../../../model/service.ts';
import { untilTrouble } from '../../each-limited.ts';
import { createImpliedServices, type ServiceWriter } from '../../writer/services.ts';
import type { KeyedLock } from '../../../support/keyed-lock.ts';
import type { ServiceCatalogue } from '../../writer/service-catalog.ts';
import { done, failedAs, failedBy, type Failed } from '../../http/write-failure.ts';
import { isUnreachableId, type EurekaApi } from './api.ts';
import { isCopy } from './codec.ts';
import { contentKeys } from '../../codec/metadata-keys.ts';
import { serviceIdIn, type Mirror } from './mirror.ts';
import { identityFor, parseServiceId, serviceIdOf, type Identity } from './service-id.ts';
import type { EurekaInstance } from './wire.ts';

/** Copies to write at the same time when the content of their service changes. */
const parallel = 6;
const longestName = 255;

export interface ServiceWriterParts {
  readonly api: EurekaApi;
  readonly mirror: Mirror;
  readonly catalogue: ServiceCatalogue;
  readonly lock: KeyedLock;
}

export function createServiceWriter(parts: ServiceWriterParts): ServiceWriter {
  const { api, mirror, catalogue, lock } = parts;
  return createImpliedServices<Identity, EurekaInstance>({
    catalogue,
    lock,
    refusal,
    isCopy,
    placeOf: (service) => mirror.identityOf(service) ?? identityFor(service, service.serviceId),
    idOf: serviceIdOf,
    parseId: parseServiceId,

    async instancesOf(identity, signal) {
      const serviceId = serviceIdOf(identity);
      const list = await api.application(identity.app, { signal });
      if (!list.ok) return failedBy(list.error, `look for service ${serviceId}`);
      return { ok: true, value: list.value.filter((each) => serviceIdIn(each) === serviceId) };
    },

    async rewrite(identity, instances, signal) {
      const serviceId = serviceIdOf(identity);
      const text = catalogue.contentTextOf(serviceId);
      const trouble = await untilTrouble(instances, parallel, ({ app, id }) =>
        lock.run(`${app}/${id}`, async () => {
          if (isUnreachableId(id)) return undefined;
          const found = await api.instance(app, id, { signal });
          if (!found.ok) return found.error;
          const there = found.value;
          if (there === undefined || !isCopy(there)) return undefined;
          if (there.metadata[contentKeys.service] === text) return undefined;
          const { [contentKeys.service]: _old, ...rest } = there.metadata;
          const metadata = text === undefined ? rest : { ...rest, [contentKeys.service]: text };
          const next = { ...there, metadata, lastDirty: there.lastDirty + 1 };
          const written = await api.register(next, signal);
          return written.ok ? undefined : written.error;
        }),
      );
      return trouble === undefined ? done : failedBy(trouble, `change service ${serviceId}`);
    },
  });
}

/** Refuses a name if nobody could ask for an application of that name. */
function refusal({ name }: Service): Failed | undefined {
  if (name !== '' && name.length <= longestName && !isUnreachableId(name)) return undefined;
  return failedAs(
    'invalid',
    `the service name '${name.slice(0, 100)}' makes no application of a Eureka: it takes 1 to ` +
      `${longestName} characters, no '/' or '\\', and not dots alone; rename it by an import rule`,
  );
}
