// A service in Consul consists of the instances with one name and the same identity
// (registry/writer/services.ts). The metadata of its copies contains everything else.

import type { Service } from '../../../model/service.ts';
import type { RewritingWriter } from '../../writer/instances.ts';
import { createImpliedServices, type ServiceWriter } from '../../writer/services.ts';
import type { KeyedLock } from '../../../support/keyed-lock.ts';
import { createSharedRead } from '../../../support/single-flight.ts';
import type { ServiceCatalogue } from '../../writer/service-catalog.ts';
import { done, failedAs, type Failed } from '../../http/write-failure.ts';
import { printable, type ConsulApi } from './api.ts';
import { ownService } from './change-finder.ts';
import { decodeInstance, stampIn } from './codec.ts';
import { contentKeys, valueIn } from './metadata.ts';
import { serviceIdIn, type Mirror } from './mirror.ts';
import type { OwnNode } from './own-node.ts';
import { consulFailure } from './rejection.ts';
import { identityFor, parseServiceId, serviceIdOf, type Identity } from './service-id.ts';
import type { ConsulInstance } from './wire.ts';

/**
 * In bytes. Each part of an identity must fit into one pair of metadata, and DNS has no longer
 * names.
 */
const longestPart = 255;

export interface ServiceWriterParts {
  readonly api: Pick<ConsulApi, 'service' | 'freshNames'>;
  readonly mirror: Mirror;
  readonly catalogue: ServiceCatalogue;
  readonly lock: KeyedLock;
  readonly node: OwnNode;
  readonly rewriteInstance: RewritingWriter['rewriteInstance'];
}

export function createServiceWriter(parts: ServiceWriterParts): ServiceWriter {
  const { api, mirror, catalogue, lock, node } = parts;
  /** During an import, a single list of names shows which of many services do not exist yet. */
  const names = createSharedRead(() => api.freshNames());
  return createImpliedServices<Identity, ConsulInstance>({
    catalogue,
    lock,
    refusal,
    isCopy,
    placeOf: (service) => mirror.identityOf(service) ?? identityFor(service),
    idOf: serviceIdOf,
    parseId: parseServiceId,

    async instancesOf(identity, signal) {
      const serviceId = serviceIdOf(identity);
      const action = `look for service ${serviceId}`;
      const all = await names();
      signal.throwIfAborted();
      if (!all.ok) return consulFailure(all.error, action);
      if (!all.value.value.has(identity.name)) return { ok: true, value: [] };
      const list = await api.service(identity.name, { consistent: true, signal });
      if (!list.ok) return consulFailure(list.error, action);
      const found = list.value.value.filter((each) => serviceIdIn(each) === serviceId);
      return { ok: true, value: found };
    },

    async rewrite(identity, instances, signal) {
      const text = catalogue.contentTextOf(serviceIdOf(identity));
      const old = instances.filter(
        (each) =>
          each.node === node.name &&
          isCopy(each) &&
          valueIn(each.meta, contentKeys.service) !== text,
      );
      const results = await Promise.all(
        old.map((each) => {
          const { serviceId, instanceId } = decodeInstance(each);
          const { domain, project } = identity.key;
          return parts.rewriteInstance({ domain, project, serviceId, instanceId }, signal);
        }),
      );
      return results.find(({ ok }) => !ok) ?? done;
    },
  });
}

function isCopy(from: ConsulInstance): boolean {
  return stampIn(from) !== undefined;
}

/** Refuses identities that do not fit into an entry, and the name of Consul's own servers. */
function refusal(service: Service): Failed | undefined {
  const { name } = service;
  const parts = ['name', 'app', 'version', 'environment', 'domain', 'project'] as const;
  const long = parts.find((part) => Buffer.byteLength(service[part]) > longestPart);
  const why =
    name === ''
      ? 'the service name is empty'
      : name === ownService
        ? `'${name}' is what Consul calls its own servers`
        : !printable.test(name)
          ? 'it has invisible characters, and Consul finds no such name'
          : long === undefined
            ? undefined
            : `${long} has more than ${longestPart} bytes`;
  if (why === undefined) return undefined;
  return failedAs(
    'invalid',
    `service '${name.slice(0, 100)}': ${why}; rename it by an import rule`,
  );
}
