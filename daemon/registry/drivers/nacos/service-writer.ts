// Writes the services of Nacos: a service is all instances at one location with the same identity
// (registry/writer/services.ts). Its other content is in the metadata of its copies.

import type { Service } from '../../../model/service.ts';
import { eachLimited } from '../../each-limited.ts';
import { createImpliedServices, type ServiceWriter } from '../../writer/services.ts';
import type { KeyedLock } from '../../../support/keyed-lock.ts';
import type { ServiceCatalogue } from '../../writer/service-catalog.ts';
import { done, failedAs, failedBy, type Failed } from '../../http/write-failure.ts';
import type { Registrar } from './registrar.ts';
import { idOf, isCopy, withContent } from './codec.ts';
import { lockOf } from './sink.ts';
import type { Mirror } from './mirror.ts';
import {
  identityFor,
  identityOf,
  nameProblem,
  parseServiceId,
  serviceIdOf,
  type Identity,
} from './service-id.ts';
import type { NacosInstance } from './wire.ts';

/** Copies that are written in parallel when the content of their service changes. */
const parallel = 6;

export interface ServiceWriterParts {
  readonly registrar: Registrar;
  readonly mirror: Mirror;
  readonly catalogue: ServiceCatalogue;
  readonly lock: KeyedLock;
  /** Projects that have a namespace. */
  readonly projects: readonly string[];
}

export function createServiceWriter(parts: ServiceWriterParts): ServiceWriter {
  const { registrar, mirror, catalogue, lock, projects } = parts;
  return createImpliedServices<Identity, NacosInstance>({
    catalogue,
    lock,
    refusal,
    isCopy,
    placeOf: (service) => mirror.identityOf(service) ?? identityFor(service, projects),
    idOf: serviceIdOf,
    parseId: parseServiceId,

    async instancesOf(identity, signal) {
      const serviceId = serviceIdOf(identity);
      const list = await registrar.list(identity.location, signal);
      if (!list.ok) return failedBy(list.error, `look for service ${serviceId}`);
      return { ok: true, value: list.value.filter((each) => serviceIdIn(each) === serviceId) };
    },

    async rewrite(identity, instances, signal) {
      const serviceId = serviceIdOf(identity);
      const content = catalogue.contentOf(serviceId);
      let failed: Failed | undefined;
      await eachLimited(instances, parallel, (each) =>
        lock.run(lockOf(identity.location, idOf(each)), async () => {
          if (failed !== undefined) return;
          // `putInstance` may have changed it meanwhile.
          const list = await registrar.list(each, signal);
          if (!list.ok) {
            failed = failedBy(list.error, `read service ${serviceId}`);
            return;
          }
          const there = list.value.find((other) => idOf(other) === idOf(each));
          if (there === undefined || !isCopy(there)) return;
          const wanted = { ...there, metadata: withContent(there.metadata, content) };
          const result = await registrar.settle({ wanted, there }, signal);
          if (!result.ok) failed = result;
        }),
      );
      if (failed !== undefined) return failed;
      // Wait until readers see the change.
      const shown = await registrar.shown(identity.location, new Set(instances.map(idOf)), signal);
      return shown.ok ? done : failedBy(shown.error, `read service ${serviceId}`);
    },
  });
}

function serviceIdIn(instance: NacosInstance): string {
  return serviceIdOf(identityOf(instance, instance.metadata));
}

function refusal({ name }: Service): Failed | undefined {
  const problem = nameProblem(name);
  if (problem === undefined) return undefined;
  return failedAs(
    'invalid',
    `the service name '${name.slice(0, 100)}' is none for a Nacos: ${problem}; rename it by an import rule`,
  );
}
