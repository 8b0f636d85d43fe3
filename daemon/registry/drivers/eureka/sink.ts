// The requests that write copies to a Eureka. A service consists of an application's instances with the same identity,
// and the metadata of its copies contains everything else.

import type { Service } from '../../../model/service.ts';
import { readInstanceStamp } from '../../../model/stamp.ts';
import type { Clock } from '../../../support/clock.ts';
import { expiringMap } from '../../../support/expiring-map.ts';
import type { InformerContext, Put, Replicas, Sink, Written } from '../../assemble.ts';
import { contentKeys } from '../../codec/metadata-keys.ts';
import type { InstanceRef } from '../../driver.ts';
import { untilError } from '../../each-limited.ts';
import { done, failedAs, failedBy, tooLarge, type Failed } from '../../write-failure.ts';
import { isUnreachableId, type EurekaApi } from './api.ts';
import {
  decodeInstance,
  encodeInstance,
  normaliseInstance,
  sameInstance,
  serviceIdIn,
} from './codec.ts';
import type { Renew } from './renewals.ts';
import type { ServerMonitor } from './server-monitor.ts';
import { identityFor, locate, parseServiceId, serviceIdOf } from './service-id.ts';
import type { App } from './source.ts';
import { encodeRegistration, keyOf, type EurekaInstance } from './wire.ts';

/** Eureka has no limit, but each of its clients reads all registrations every 30 s. */
const maxRegistrationBytes = 16 * 1024;
const maxNameLength = 255;
/** Each renewal is a single request, which the server forwards to its peers. It would not forward a batch. */
const renewConcurrency = 8;
/** The size of one epoch in `lastDirty`: more than the seconds of any clock until the year 2286. */
const epochStep = 10_000_000_000;
/** Lists come from a response cache, so even one that was requested after a write may lack it for this long. */
const maxListDelayMs = 600_000;
/** A list replaces requests for single instances if these are many, and cost more: each about as much as 20 entries. */
const listInstead = { minGets: 30, entriesPerGet: 20 };

export interface SinkOptions {
  readonly api: EurekaApi;
  readonly informer: Pick<InformerContext<App>, 'cache' | 'synced'>;
  readonly monitor: Pick<ServerMonitor, 'wrote'>;
  readonly renew: Renew;
  readonly clock: Clock;
}

export function createSink(options: SinkOptions): Sink<EurekaInstance> {
  const { api, informer, monitor, renew, clock } = options;
  const registered = expiringMap<string, true>(clock, { ttlMs: maxListDelayMs, max: 1_000_000 });
  /** An id is unique in an application, whichever of its services has it. */
  const isCached = (ref: InstanceRef): boolean => informer.cache.get(keyFor(ref)) !== undefined;

  /** Registrations that a list still has, although the server no longer answers for them. */
  const expired = new WeakSet<EurekaInstance>();

  /** Changes only the content of the service. The engine has not asked for this copy, so its status and lease stay. */
  const rewrite = async (
    existing: EurekaInstance,
    content: string | undefined,
    signal: AbortSignal,
  ): Promise<Written | 'unchanged'> => {
    const { [contentKeys.service]: before, ...rest } = existing.metadata;
    if (expired.has(existing) || before === content) return 'unchanged';
    const metadata = content === undefined ? rest : { ...rest, [contentKeys.service]: content };
    const body = encodeRegistration({ ...existing, metadata, lastDirty: existing.lastDirty + 1 });
    return api.register(existing.app, body, signal);
  };

  const register = async (put: Put<EurekaInstance>, signal: AbortSignal): Promise<Written> => {
    const { ref, copy, existing, service } = put;
    const epoch = readInstanceStamp(copy.properties)?.epoch ?? 0;
    const lastDirty = Math.max(
      epoch * epochStep + Math.floor(clock.nowMs() / 1_000),
      (existing?.lastDirty ?? 0) + 1,
    );
    const registration = encodeInstance(copy, locate(ref.serviceId), service?.text, lastDirty);
    const body = encodeRegistration(registration);
    const oversized = validateSize(registration.id, body);
    if (oversized !== undefined) return oversized;
    registered.set(keyOf(registration), true);
    const written = await api.register(registration.app, body, signal);
    if (!written.ok) return written;
    if (existing !== undefined && keepsItsStatus(existing, registration)) {
      const set = await api.setStatus(registration, signal);
      if (!set.ok) return failedBy(set.error, `set the status of ${copy.instanceId}`);
    }
    monitor.wrote(keyOf(registration), lastDirty);
    return done;
  };

  return {
    peek: (ref, intent) =>
      intent === 'put' && informer.synced && !isCached(ref) && !registered.has(keyFor(ref))
        ? []
        : undefined,

    async get(ref, signal) {
      const { instanceId: id } = ref;
      if (isUnreachableId(id)) return { ok: true, value: [] };
      const { app } = locate(ref.serviceId);
      const found = await api.instance(app, id, { signal });
      if (!found.ok) return found;
      if (found.value !== undefined) return { ok: true, value: [found.value] };
      if (!isCached(ref)) return { ok: true, value: [] };
      // 404 is also the answer for an expired lease, which a renewal would restore.
      const list = await api.application(app, { signal });
      if (!list.ok) return list;
      const listed = list.value.filter((each) => each.id === id);
      for (const each of listed) expired.add(each);
      return { ok: true, value: listed };
    },

    async read({ serviceId, instanceId }, signal) {
      if (isUnreachableId(instanceId)) return { ok: true, value: undefined };
      const found = await api.instance(locate(serviceId).app, instanceId, { signal });
      return found.ok ? { ok: true, value: found.value && decodeInstance(found.value) } : found;
    },

    decode: (raw) => decodeInstance(raw),
    stampOf: ({ metadata }) => readInstanceStamp(metadata),
    validate: ({ instanceId }) => validateId(instanceId),

    async put(put, signal) {
      const { existing } = put;
      if (existing !== undefined && put.intent === 'rewrite') {
        return rewrite(existing, put.service?.text, signal);
      }
      if (existing !== undefined && isSame(existing, put)) {
        const renewed = await renew(existing.app, existing.id, signal);
        if (!renewed.ok) return failedBy(renewed.error, `renew ${existing.id}`);
        if (renewed.value) return 'unchanged';
      }
      return register(put, signal);
    },

    async delete(raw, _ref, signal) {
      const cancelled = await api.cancel(raw.app, raw.id, signal);
      if (cancelled.ok) registered.delete(keyOf(raw));
      return cancelled;
    },

    async renew(refs, signal) {
      const missing: InstanceRef[] = [];
      const error = await untilError(refs, renewConcurrency, async (ref) => {
        const app = parseServiceId(ref.serviceId)?.app;
        const isValid = app !== undefined && !isUnreachableId(ref.instanceId);
        const renewed = isValid ? await renew(app, ref.instanceId, signal) : undefined;
        if (renewed?.ok === false) return renewed.error;
        if (renewed?.value !== true) missing.push(ref);
        return undefined;
      });
      return error === undefined ? { ok: true, value: missing } : { ok: false, error };
    },

    services: {
      kind: 'implied',
      validate: validateName,
      idOf: (service) => serviceIdOf(identityFor(service, service.serviceId)),
      keyOf: (serviceId) => parseServiceId(serviceId)?.key,
      carries: ({ metadata }, { text }) => metadata[contentKeys.service] === text,
      async list(serviceId, signal) {
        const list = await api.application(locate(serviceId).app, { signal });
        if (!list.ok) return list;
        return { ok: true, value: list.value.filter((each) => serviceIdIn(each) === serviceId) };
      },
    },
    replicas: replicasOf(api, informer),
  };
}

function keyFor({ serviceId, instanceId }: InstanceRef): string {
  return keyOf({ app: locate(serviceId).app, id: instanceId });
}

function replicasOf(api: EurekaApi, informer: SinkOptions['informer']): Replicas<EurekaInstance> {
  const at = (server: string | undefined) => api.addresses.find(({ shown }) => shown === server);
  return {
    keyOf: keyFor,
    delete: ({ app, id }, server, signal) => api.cancel(app, id, signal, at(server)),
    probe: {
      others: () => api.others().map(({ shown }) => shown),
      get: ({ serviceId, instanceId }, server, signal) =>
        api.instance(locate(serviceId).app, instanceId, { signal, address: at(server) }),
      async list(server, gets, signal) {
        const { minGets, entriesPerGet } = listInstead;
        if (gets < minGets || gets * entriesPerGet < informer.cache.size) return undefined;
        const listing = await api.all(false, { signal, address: at(server) });
        if (!listing.ok) return undefined;
        return new Set(listing.value.entries.map(({ instance }) => keyOf(instance)));
      },
      ping: async (server, signal) =>
        (await api.instance('SYNCER', 'none', { signal, address: at(server) })).ok,
    },
  };
}

function isSame(existing: EurekaInstance, { ref, copy, service }: Put<EurekaInstance>): boolean {
  return (
    serviceIdIn(existing) === ref.serviceId &&
    existing.metadata[contentKeys.service] === service?.text &&
    sameInstance(decodeInstance(existing), normaliseInstance(copy))
  );
}

/**
 * Returns true if a registration cannot set the wanted status. It does not end an operator's override, and cannot
 * change UP to OUT_OF_SERVICE or back, because the server keeps the status of the existing lease.
 */
function keepsItsStatus(existing: EurekaInstance, wanted: EurekaInstance): boolean {
  const kept = new Set(['UP', 'OUT_OF_SERVICE']);
  const isStuck =
    existing.status !== wanted.status && kept.has(existing.status) && kept.has(wanted.status);
  return isStuck || existing.overridden !== 'UNKNOWN';
}

function validateId(id: string): Failed | undefined {
  if (!isUnreachableId(id)) return undefined;
  return failedAs(
    'invalid',
    `the id '${id}' has a '/': Eureka would list it and never answer for it again`,
  );
}

function validateSize(id: string, body: string): Failed | undefined {
  const bytes = Buffer.byteLength(body);
  if (bytes <= maxRegistrationBytes) return undefined;
  return tooLarge(
    `instance ${id} takes ${bytes} bytes, at most ${maxRegistrationBytes} are put on every client of the registry`,
  );
}

/** Rejects a name if nobody could ask for an application of that name. */
export function validateName({ name }: Pick<Service, 'name'>): Failed | undefined {
  // Clients split a virtual address at commas, so `a,b` would get the calls for `a` and for `b`.
  const isOneName = name !== '' && !name.includes(',');
  if (isOneName && name.length <= maxNameLength && !isUnreachableId(name)) return undefined;
  return failedAs(
    'invalid',
    `the service name '${name.slice(0, 100)}' makes no application of a Eureka: it takes 1 to ` +
      `${maxNameLength} characters, no ',', '/' or '\\', and not dots alone; rename it by an import rule`,
  );
}
