// The requests that find, create, change and delete services (servicecenter.md §4).

import { frameworkOf } from '../../../model/frameworks.ts';
import {
  isSameKey,
  serviceKeyText,
  type Service,
  type ServiceKey,
} from '../../../model/service.ts';
import {
  readInstanceStamp,
  readServiceStamp,
  stampKeys,
  stampService,
  withoutStamp,
} from '../../../model/stamp.ts';
import type { Clock } from '../../../support/clock.ts';
import { expiringMap } from '../../../support/expiring-map.ts';
import type { Logger } from '../../../support/logger.ts';
import type { StoredServices } from '../../assemble.ts';
import { defaultKey } from '../../codec/service-ids.ts';
import type { EnsuredService, ServiceRef, WriteResult } from '../../driver.ts';
import { AnswerError, decodedCall, objectOf, stringAt } from '../../http/json.ts';
import { conflict, done } from '../../write-failure.ts';
import type { Result } from '../../result.ts';
import { writeAccessRules } from './access-lists.ts';
import { codes, isRefusal, isRefused, type ServiceCenterApi } from './api.ts';
import type { Capabilities } from './capabilities.ts';
import { fitKey, fitService } from './codec.ts';
import { equalMaps } from './content.ts';
import type { Protections } from './protections.ts';
import { writeFirstDetails, writeSchemas, writeTags } from './service-details.ts';
import { defaultServiceId } from './service-id.ts';
import { putServiceProperties } from './service-properties.ts';
import { encodeLargeInstance, encodeService, type ListedService } from './wire.ts';
import { failedBy } from './write-failure.ts';

/** Until then, a list has shown a service that we created. */
const unlisted = { ttlMs: 60_000, max: 100_000 };

export interface ServiceSinkOptions {
  readonly clock: Clock;
  /** Whether the cache is current, and has no such service. */
  readonly lacksService: (key: ServiceKey) => boolean;
  readonly api: ServiceCenterApi;
  readonly logger: Logger;
  readonly capabilities: () => Capabilities | undefined;
  readonly keepsAccessLists: () => boolean;
  readonly protections: Protections;
  readonly creating: () => void;
  /** The tags and schemas of a service were written. */
  readonly detailsWritten: (ref: ServiceRef) => void;
}

export function createServiceSink(options: ServiceSinkOptions): StoredServices<ListedService> {
  const { api, logger } = options;
  const justCreated = expiringMap<string, true>(options.clock, unlisted);

  /** Returns the service as this registry can have it. */
  const fit = (wanted: Service): Service => {
    const { accessList, ...service } = fitService(wanted);
    if (accessList === undefined || !options.keepsAccessLists()) return service;
    const properties = { ...service.properties, [stampKeys.accessList]: 'copied' };
    return { ...service, properties, accessList };
  };

  /** Returns the service with exactly this key, bypassing the cache. */
  const find = async (
    key: ServiceKey,
    signal: AbortSignal,
  ): Promise<Result<ListedService | undefined>> => {
    // Try the default id first. This is only one call, and cannot find another service by its
    // alias.
    const byId = await api.service(key, defaultServiceId(key), true, signal);
    if (!byId.ok || (byId.value !== undefined && isSameKey(byId.value, key))) return byId;
    const query = new URLSearchParams({
      type: 'microservice',
      env: key.environment,
      appId: key.app,
      serviceName: key.name,
      version: key.version,
    });
    const path = `/registry/existence?${query.toString()}`;
    const id = await decodedCall(
      (check) => api.raw(key, 'GET', path, undefined, signal, check),
      serviceIdIn,
    );
    if (isRefused(id, codes.serviceGone) || isRefused(id, codes.versionGone)) {
      return { ok: true, value: undefined };
    }
    if (!id.ok) return id;
    const own = await api.service(key, id.value, true, signal);
    if (!own.ok) return own;
    // The name may be the alias of another service. Then that one was found, and ours does not
    // exist.
    const found = own.value !== undefined && isSameKey(own.value, key) ? own.value : undefined;
    return { ok: true, value: found };
  };

  const create = async (
    service: Service,
    alias: string,
    signal: AbortSignal,
  ): Promise<WriteResult<EnsuredService>> => {
    const what = `create service ${service.name}`;
    const body = encodeService(service, alias, service.properties);
    const id = await decodedCall(
      (check) => api.raw(service, 'POST', '/registry/microservices', body, signal, check),
      serviceIdIn,
    );
    if (!id.ok) {
      // A full quota also refuses a service that exists (§4).
      const found = id.error.kind === 'refused' ? await find(service, signal) : undefined;
      return found?.ok === true && found.value !== undefined
        ? existed(found.value)
        : failedBy(id.error, what);
    }
    const made = await api.service(service, id.value, true, signal, 'write');
    if (!made.ok) return failedBy(made.error, what);
    if (made.value === undefined || !isSameKey(made.value, service)) {
      // The server answers 200 with the id of the service that has this alias. It has created
      // nothing (§4).
      if (alias === '') return conflict(`${what}: the registry answered another service's id`);
      const taken = `alias '${alias}' of ${service.name} belongs to ${made.value?.name ?? 'another'}`;
      logger.warn({ service: service.name, alias }, `${taken}; the copy goes without it`);
      return create(service, '', signal);
    }
    const ours = readServiceStamp(made.value.properties) === readServiceStamp(service.properties);
    // An application created it first.
    if (!ours) return existed(made.value);
    if (service.accessList !== undefined) {
      const listed = await writeAccessRules(api, made.value, service.accessList.rules, signal);
      options.detailsWritten(made.value);
      if (!listed.ok) {
        // The next attempt would take it for complete, and put copies into it.
        await api.raw(service, 'DELETE', `/registry/microservices/${encodeURIComponent(id.value)}`);
        return listed;
      }
    }
    if (Object.keys(service.tags).length + service.schemas.length > 0) {
      const details = await writeFirstDetails(api, made.value, service, signal);
      options.detailsWritten(made.value);
      if (!details.ok) return details;
    }
    return { ok: true, value: { serviceId: id.value, created: true, ours: true } };
  };

  const putDetails = async (
    existing: ListedService,
    wanted: Service,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const tags = await writeTags(api, existing, wanted.tags, signal);
    // 2.x accepts new ids in any environment.
    const isFixed =
      options.capabilities()?.findWithoutVersion !== 'accepted' &&
      ['', 'production'].includes(existing.environment);
    const schemas = await writeSchemas(api, existing, wanted.schemas, isFixed, signal);
    if (!schemas.ok) return schemas;
    if (schemas.value === 'remake') return remake(existing, wanted, signal);
    options.detailsWritten(existing);
    return tags.ok ? done : tags;
  };

  /**
   * Replaces a service whose schemas need other ids: removes ours, and creates it again with its
   * copies, as an application does at its own site. Consumers that depend on it find the new one by
   * its name.
   */
  const remake = async (
    existing: ListedService,
    wanted: Service,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const what = `replace the schemas of service ${existing.name}`;
    const list = await api.instances(existing, existing.serviceId, signal);
    if (!list.ok) return failedBy(list.error, what);
    const copies = list.value ?? [];
    if (copies.some(({ properties }) => readInstanceStamp(properties) === undefined)) {
      return conflict(`${what}: an application has registered in it`);
    }
    const path = `/registry/microservices/${encodeURIComponent(existing.serviceId)}?force=1`;
    const gone = await api.raw(existing, 'DELETE', path, undefined, signal);
    if (gone.kind !== 'ok' && !isRefusal(gone, codes.serviceGone)) return failedBy(gone, what);
    const origin = readServiceStamp(wanted.properties) ?? '';
    const made = await create(wanted, wanted.alias, signal);
    if (!made.ok) return made;
    for (const copy of copies) {
      const { serviceId } = made.value;
      const body = encodeLargeInstance(wanted, { ...copy, serviceId }, stampService({}, origin));
      const answer = await api.raw(existing, 'POST', '/registry/microservices', body, signal);
      if (answer.kind !== 'ok') return failedBy(answer, what);
    }
    return done;
  };

  /** Whether a running consumer has a framework that forgets a deleted service. */
  const isNeededEmpty = async (
    service: ListedService,
    signal: AbortSignal,
  ): Promise<Result<boolean>> => {
    const consumers = await api.consumers(service, service.serviceId, signal);
    if (!consumers.ok) return consumers;
    for (const id of consumers.value.flatMap(({ serviceId }) => serviceId ?? [])) {
      const consumer = await api.service(service, id, false, signal);
      if (!consumer.ok) return consumer;
      if (consumer.value === undefined || !frameworkOf(consumer.value)?.forgetsDeleted) continue;
      const list = await api.instances(service, id, signal);
      if (!list.ok) return list;
      if (list.value?.some(({ properties }) => readInstanceStamp(properties) === undefined))
        return { ok: true, value: true };
    }
    return { ok: true, value: false };
  };

  return {
    kind: 'stored',
    find: (key, signal) => find(fitKey(key), signal),
    // A POST never changes an existing service (§4), and `create` reads back whose it is.
    lacks: (key) => options.lacksService(key) && !justCreated.has(serviceKeyText(key)),
    get: (ref, signal) => api.service(ref, ref.serviceId, true, signal),

    create(service, signal) {
      options.creating();
      justCreated.set(serviceKeyText(service), true);
      const fitted = fit(service);
      return options.protections.addService(
        () => options.lacksService(service),
        () => create(fitted, fitted.alias, signal),
      );
    },

    async update(existing, service, signal) {
      const wanted = fit(service);
      const hadList = options.keepsAccessLists() && stampKeys.accessList in existing.properties;
      if (hadList || wanted.accessList !== undefined) {
        const listed = await writeAccessRules(
          api,
          existing,
          wanted.accessList?.rules ?? [],
          signal,
        );
        options.detailsWritten(existing);
        if (!listed.ok) return listed;
      }
      if (!equalMaps(existing.properties, wanted.properties)) {
        const put = await putServiceProperties(api, existing, wanted.properties, signal);
        // The registry accepts more when it creates a service.
        if (!put.ok)
          return put.failure.code === 'too-large' ? remake(existing, wanted, signal) : put;
      }
      return putDetails(existing, wanted, signal);
    },

    release: (existing, signal) =>
      putServiceProperties(api, existing, withoutStamp(existing.properties), signal),

    async delete(existing, signal) {
      const what = `remove service ${existing.name}`;
      const path = `/registry/microservices/${encodeURIComponent(existing.serviceId)}`;
      let answer = await api.raw(existing, 'DELETE', path, undefined, signal);
      if (isRefusal(answer, codes.hasConsumers) && mayBlockBuild(existing)) {
        const needed = await isNeededEmpty(existing, signal);
        if (!needed.ok) return failedBy(needed.error, what);
        if (needed.value) return conflict(`${what}: a running consumer would never find it again`);
        // The server looks at consumers before instances, and `force` would delete those too.
        const list = await api.instances(existing, existing.serviceId, signal);
        if (!list.ok) return failedBy(list.error, what);
        if ((list.value ?? []).length > 0) return conflict(`${what}: it has instances`);
        answer = await api.raw(existing, 'DELETE', `${path}?force=1`, undefined, signal);
      }
      if (answer.kind === 'ok' || isRefusal(answer, codes.serviceGone)) return done;
      return failedBy(answer, what);
    },
  };
}

/**
 * Whether an application may want this key for other contracts. If not, the service can stay, and the registry still
 * tells who misses it.
 */
function mayBlockBuild({ schemaIds, version }: ListedService): boolean {
  return schemaIds.length > 0 || version !== defaultKey.version;
}

function existed({ serviceId, properties }: ListedService): WriteResult<EnsuredService> {
  const ours = readServiceStamp(properties) !== undefined;
  return { ok: true, value: { serviceId, created: false, ours } };
}

function serviceIdIn(body: unknown): string {
  const id = stringAt(objectOf(body, 'the answer'), 'serviceId');
  if (id === '') throw new AnswerError('an answer without serviceId');
  return id;
}
