// Finds, creates, changes and removes our services. Native ones are only read (servicecenter.md
// §4).

import { serviceKeyText, type Service, type ServiceKey } from '../../../model/service.ts';
import {
  readInstanceStamp,
  readServiceStamp,
  stampService,
  withoutStamp,
} from '../../../model/stamp.ts';
import type { Logger } from '../../../support/logger.ts';
import type { EnsuredService, ServiceRef, WriteResult } from '../../driver.ts';
import type { ServiceWriter } from '../../writer/services.ts';
import { objectOf } from '../../http/json.ts';
import type { Result } from '../../result.ts';
import { codes, isRefusal, outcome, type ServiceCenterApi } from './api.ts';
import type { Capabilities } from './capabilities.ts';
import { equalMaps } from './content.ts';
import { createKeyedLock } from '../../../support/keyed-lock.ts';
import type { MadeServices } from './made-services.ts';
import type { Tenant } from './options.ts';
import { writeSchemas, writeTags } from './service-details.ts';
import { putServiceProperties } from './service-properties.ts';
import { defaultServiceId } from './service-id.ts';
import { encodeLargeInstance, encodeService, type ListedService } from './wire.ts';
import { conflict, done, failedAs, notOurs } from '../../http/write-failure.ts';
import { failedBy } from './write-failure.ts';

export interface ServiceWriterParts {
  readonly api: ServiceCenterApi;
  readonly logger: Logger;
  readonly made: Pick<MadeServices, 'made'>;
  server(): Capabilities | undefined;
  /** Called after the tags and schemas of a service were written. */
  written(ref: ServiceRef): void;
  /** Called after we removed a service. */
  takenOut(ref: ServiceRef): void;
}

export function createServiceWriter(parts: ServiceWriterParts): ServiceWriter {
  const { api, logger } = parts;
  const lock = createKeyedLock();
  const lockOf = ({ domain, project, serviceId }: ServiceRef): string =>
    `${domain} ${project} ${serviceId}`;

  /** Returns the service with exactly this key, bypassing the cache. */
  const find = async (
    key: ServiceKey,
    signal: AbortSignal,
  ): Promise<Result<ListedService | undefined>> => {
    // Try the default id first. This is only one call, and cannot find another service by its
    // alias.
    const usual = await api.service(key, defaultServiceId(key), true, signal);
    if (!usual.ok || (usual.value !== undefined && sameKey(usual.value, key))) return usual;
    const query = new URLSearchParams({
      type: 'microservice',
      env: key.environment,
      appId: key.app,
      serviceName: key.name,
      version: key.version,
    });
    const answer = await api.raw(
      key,
      'GET',
      `/registry/existence?${query.toString()}`,
      undefined,
      signal,
    );
    if (isRefusal(answer, codes.serviceGone) || isRefusal(answer, codes.versionGone)) {
      return { ok: true, value: undefined };
    }
    const id = outcome(answer, (body) => String(objectOf(body, 'existence').serviceId));
    if (!id.ok) return id;
    const own = await api.service(key, id.value, true, signal);
    if (!own.ok) return own;
    // The name may be the alias of another service. Then that one was found, and ours does not
    // exist.
    const found = own.value !== undefined && sameKey(own.value, key) ? own.value : undefined;
    return { ok: true, value: found };
  };

  const create = async (
    service: Service,
    originCluster: string,
    alias: string,
    signal: AbortSignal,
  ): Promise<WriteResult<EnsuredService>> => {
    const what = `create service ${service.name}`;
    const body = encodeService(service, alias, stampService(service.properties, originCluster));
    const answer = await api.raw(service, 'POST', '/registry/microservices', body, signal);
    const id = outcome(answer, (value) => String(objectOf(value, 'created').serviceId));
    if (!id.ok) return failedBy(id.error, what);
    const made = await api.service(service, id.value, true, signal);
    if (!made.ok) return failedBy(made.error, what);
    if (made.value === undefined || !sameKey(made.value, service)) {
      // The server answers 200 with the id of the service that has this alias. It has created
      // nothing (§4).
      if (alias === '') return conflict(`${what}: the registry answered another service's id`);
      const taken = `alias '${alias}' of ${service.name} belongs to ${made.value?.name ?? 'another'}`;
      logger.warn({ service: service.name, alias }, `${taken}; the copy goes without it`);
      return create(service, originCluster, '', signal);
    }
    const ours = readServiceStamp(made.value.properties) === originCluster;
    if (!ours) {
      // An application created it first.
      const madeByUs = readServiceStamp(made.value.properties) !== undefined;
      return { ok: true, value: { serviceId: id.value, created: false, ours: madeByUs } };
    }
    parts.made.made(service, id.value);
    // A new service has no details yet. If none are wanted, no call is needed.
    const hasDetails = Object.keys(service.tags).length + service.schemas.length > 0;
    const details = hasDetails ? await putDetails(made.value, service, signal) : done;
    if (!details.ok) return details;
    return { ok: true, value: { serviceId: id.value, created: true, ours: true } };
  };

  const putDetails = async (
    there: ListedService,
    wanted: Service,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const tags = await writeTags(api, there, wanted.tags, signal);
    // 2.x accepts new ids in any environment.
    const isFixed =
      parts.server()?.findWithoutVersion !== 'accepted' &&
      ['', 'production'].includes(there.environment);
    const schemas = await writeSchemas(api, there, wanted.schemas, isFixed, signal);
    if (!schemas.ok) return schemas;
    if (schemas.value === 'remake') return remake(there, wanted, signal);
    parts.written(there);
    return tags.ok ? done : tags;
  };

  /**
   * Replaces a service whose schemas need other ids: removes ours, and creates it again with its
   * copies, as an application does at its own site. Consumers that depend on it find the new one by
   * its name.
   */
  const remake = async (
    there: ListedService,
    wanted: Service,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const what = `replace the schemas of service ${there.name}`;
    const list = await api.instances(there, there.serviceId, signal);
    if (!list.ok) return failedBy(list.error, what);
    const copies = list.value ?? [];
    if (copies.some(({ properties }) => readInstanceStamp(properties) === undefined)) {
      return conflict(`${what}: an application has registered in it`);
    }
    const path = `/registry/microservices/${encodeURIComponent(there.serviceId)}?force=1`;
    const gone = await api.raw(there, 'DELETE', path, undefined, signal);
    if (gone.kind !== 'ok' && !isRefusal(gone, codes.serviceGone)) return failedBy(gone, what);
    const origin = readServiceStamp(there.properties) ?? '';
    const made = await create(wanted, origin, wanted.alias, signal);
    if (!made.ok) return made;
    for (const copy of copies) {
      const { serviceId } = made.value;
      const body = encodeLargeInstance(wanted, { ...copy, serviceId }, stampService({}, origin));
      const answer = await api.raw(there, 'POST', '/registry/microservices', body, signal);
      if (answer.kind !== 'ok') return failedBy(answer, what);
    }
    return done;
  };

  /** Reads a service before it is written. Returns `undefined` if it does not exist. */
  const readOurs = async (
    tenant: Tenant,
    serviceId: string,
    signal: AbortSignal,
  ): Promise<WriteResult<ListedService | undefined>> => {
    const read = await api.service(tenant, serviceId, true, signal);
    if (!read.ok) return failedBy(read.error, `read service ${serviceId}`);
    if (read.value === undefined) return { ok: true, value: undefined };
    if (read.value.serviceId !== serviceId) {
      return notOurs(`asked for service ${serviceId}, ${read.value.serviceId} came`);
    }
    return read;
  };

  return {
    ensureService: (service, originCluster, signal) =>
      lock.run(serviceKeyText(service), async () => {
        const found = await find(service, signal);
        if (!found.ok) return failedBy(found.error, `look for service ${service.name}`);
        if (found.value === undefined) {
          return create(service, originCluster, service.alias, signal);
        }
        const { serviceId, properties } = found.value;
        const ours = readServiceStamp(properties) !== undefined;
        return { ok: true, value: { serviceId, created: false, ours } };
      }),

    updateService: (service, originCluster, signal) =>
      lock.run(serviceKeyText(service), async () => {
        const found = await find(service, signal);
        if (!found.ok) return failedBy(found.error, `look for service ${service.name}`);
        const there = found.value;
        if (there === undefined) {
          return failedAs(
            'service-gone',
            `service ${service.name} ${service.version} does not exist`,
          );
        }
        const stamp = readServiceStamp(there.properties);
        if (stamp === undefined) return notOurs(`service ${service.name} is an application's`);
        const wanted = stampService(service.properties, originCluster);
        if (!equalMaps(there.properties, wanted)) {
          const put = await putServiceProperties(api, there, wanted, signal);
          // The registry accepts more when it creates a service.
          if (!put.ok) {
            return put.failure.code === 'too-large' ? remake(there, service, signal) : put;
          }
        }
        return putDetails(there, service, signal);
      }),

    releaseService: (ref, signal) =>
      lock.run(lockOf(ref), async () => {
        const read = await readOurs(ref, ref.serviceId, signal);
        if (!read.ok) return read;
        if (read.value === undefined) {
          return failedAs('service-gone', `service ${ref.serviceId} does not exist`);
        }
        if (readServiceStamp(read.value.properties) === undefined) return done;
        return putServiceProperties(api, read.value, withoutStamp(read.value.properties), signal);
      }),

    removeService: (ref, signal) =>
      lock.run(lockOf(ref), async () => {
        const read = await readOurs(ref, ref.serviceId, signal);
        if (!read.ok) return read;
        if (read.value === undefined) return done;
        if (readServiceStamp(read.value.properties) === undefined) {
          return notOurs(`service ${read.value.name} is an application's`);
        }
        const path = `/registry/microservices/${encodeURIComponent(ref.serviceId)}`;
        const answer = await api.raw(ref, 'DELETE', path, undefined, signal);
        if (answer.kind === 'ok') parts.takenOut(ref);
        if (answer.kind === 'ok' || isRefusal(answer, codes.serviceGone)) return done;
        return failedBy(answer, `remove service ${read.value.name}`);
      }),
  };
}

function sameKey(service: ListedService, key: ServiceKey): boolean {
  return serviceKeyText(service) === serviceKeyText(key);
}
