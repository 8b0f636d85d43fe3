// The requests that write copies. The writer decides whether a copy may be written, and the registrar at which address.

import type { Service } from '../../../model/service.ts';
import type { DriverContext, ImpliedServices, Put, Replicas, Sink } from '../../assemble.ts';
import { dubboServiceKey } from '../../codec/dubbo/metadata.ts';
import type { InstanceRef, WriteResult } from '../../driver.ts';
import { eachLimited } from '../../each-limited.ts';
import { failedAs, tooLarge, type Failed } from '../../write-failure.ts';
import type { RegistryError, Result } from '../../result.ts';
import type { NacosApi } from './api.ts';
import {
  decodeInstance,
  encodeInstance,
  idOf,
  keyAt,
  normaliseInstance,
  ownerMark,
  refOf,
  stampIn,
  withPolarisMark,
} from './codec.ts';
import type { Converter } from './conversion.ts';
import { isParkingAddress } from './endpoints.ts';
import type { Listing } from './entries.ts';
import { contentKeys, lengthOf, metadataLimit } from './metadata-keys.ts';
import type { NacosSettings } from './options.ts';
import {
  mayPersist,
  usesPersistence,
  wantedType,
  type PersistenceSettings,
} from './persistence.ts';
import { isMarked, isNotReplicated, isOtherType, type Registrar } from './registrar.ts';
import { identityFor, nameProblem, serviceIdOf, type NacosIds } from './service-id.ts';
import type { ServiceLists } from './service-lists.ts';
import type { ServiceStates } from './service-states.ts';
import { locationKey, type NacosInstance, type ServiceLocation } from './wire.ts';
import type { WriteHistory } from './write-history.ts';

/** Each renewal is a request of its own. */
const renewConcurrency = 8;

export interface Found {
  readonly instance: NacosInstance;
  /** The list that it was found in. A removal needs it to find a parked successor. */
  readonly siblings: readonly NacosInstance[];
  /** That list was not read for this write. */
  readonly isRemembered?: boolean;
}

export interface SinkOptions {
  readonly api: Pick<NacosApi, 'renew' | 'generation'>;
  readonly ids: NacosIds;
  readonly registrar: Registrar;
  readonly history: WriteHistory;
  readonly lists: Pick<ServiceLists, 'recent'>;
  readonly settings: Pick<
    NacosSettings,
    'addresses' | 'projects' | 'group' | 'longestSilenceSeconds'
  > &
    PersistenceSettings;
  readonly states: Pick<ServiceStates, 'get'>;
  readonly converter: Pick<Converter, 'convert'>;
  readonly context: DriverContext<Found, Listing>;
}

export function createSink(options: SinkOptions): Sink<Found> {
  const { registrar, history, settings, context, ids } = options;
  return {
    async get({ serviceId, instanceId }, signal) {
      const listed = await registrar.list(ids.locate(serviceId).location, signal);
      if (!listed.ok) return listed;
      const siblings = listed.value;
      const value = withId(siblings, instanceId).map((instance) => ({ instance, siblings }));
      return { ok: true, value };
    },

    peek(ref, intent) {
      if (intent === 'delete') return recentlyListed(options, ref);
      if (intent !== 'put') return undefined;
      const { location } = ids.locate(ref.serviceId);
      const instance = history.recentById(location, ref.instanceId);
      if (instance !== undefined) return [{ instance, siblings: [] }];
      // Another version of the service may have this id.
      const isCached = context.informer.cache.get(keyAt(location, ref.instanceId)) !== undefined;
      return context.lacks(ref) && !isCached ? [] : undefined;
    },

    decode: ({ instance }) => decodeInstance(instance),
    stampOf: ({ instance }) => stampIn(instance),

    async read({ serviceId, instanceId }, signal) {
      const { location } = ids.locate(serviceId);
      const listed = await registrar.listVisible(location, new Set([instanceId]), signal);
      if (!listed.ok) return listed;
      const [found] = withId(listed.value, instanceId);
      return { ok: true, value: found && decodeInstance(found) };
    },

    put: (put, signal) => putCopy(options, put, signal),
    async delete({ instance, siblings, isRemembered = false }, _ref, signal) {
      const result = await registrar.remove(instance, siblings, signal);
      return isRemembered && isNotReplicated(result) ? 'overtaken' : result;
    },
    renew: (refs, signal) => renewAll(options, refs, signal),
    services: impliedServices(options),
    // The fence lets only the leader sweep, and a new term starts all leases anew.
    leases: usesPersistence(settings)
      ? {
          isOwner: () => Promise.resolve({ ok: true, value: true }),
          covers: ({ instance }) => !instance.ephemeral,
        }
      : undefined,
    replicas: settings.addresses.length > 1 ? replicas(options) : undefined,
  };
}

/** A list only has to tell a removal where the copy is. The registrar proves whose that address is now. */
function recentlyListed(
  { lists, history, ids }: SinkOptions,
  { serviceId, instanceId }: InstanceRef,
): readonly Found[] | undefined {
  const { location } = ids.locate(serviceId);
  const listed = lists.recent(location);
  if (listed === undefined) return undefined;
  const siblings = history.applyTo(location, listed);
  const found = withId(siblings, instanceId);
  if (found.length === 0 || found.some(({ ephemeral }) => !ephemeral)) return undefined;
  return found.map((instance) => ({ instance, siblings, isRemembered: true }));
}

async function putCopy(
  { api, registrar, settings, states, context, ids }: SinkOptions,
  { ref, copy, existing, service }: Put<Found>,
  signal: AbortSignal,
): Promise<WriteResult<void>> {
  const held = ids.locate(ref.serviceId);
  // A rule, or an upgrade, can give a Dubbo service another group although its key stays.
  const { group } =
    service !== undefined && dubboServiceKey in service.service.properties
      ? identityFor(service.service, settings.projects, settings.group).location
      : held.location;
  const location = { ...held.location, group };
  const isMove = group !== held.location.group;
  const replaced = isMove ? undefined : existing?.instance;
  const normal = normaliseInstance(copy);
  const write = async (ephemeral: boolean): Promise<WriteResult<void>> => {
    const encode = (isParked: boolean): NacosInstance => {
      const encoded = encodeInstance(normal, { ...held, location }, service, isParked);
      const marked = context.tools.exports('polaris-sync') ? encoded : withPolarisMark(encoded);
      return { ...marked, ephemeral };
    };
    const wanted = encode(false);
    const parked = (): NacosInstance => encode(true);
    return validateSize(wanted) ?? registrar.put({ wanted, parked, existing: replaced }, signal);
  };

  const key = locationKey(location);
  const persistent = states.get(key)?.persistent;
  const isAllowed = mayPersist(settings, location) || persistent === 'only-copies';
  const type = wantedType(settings, location);
  const isFreeToChoose =
    context.informer.cache.sizeOf(key) === 0 || (api.generation().mixesTypes && type !== undefined);
  const isPersistent = isFreeToChoose
    ? type === 'persistent'
    : isAllowed && persistent !== undefined;
  const ephemeral = replaced?.ephemeral ?? !isPersistent;
  let result = await write(ephemeral);
  // Nacos also keeps the type of an empty service, for a minute or two.
  if (isOtherType(result) && (isAllowed || !ephemeral)) result = await write(!ephemeral);
  if (!result.ok || !isMove || existing === undefined) return result;
  return registrar.remove(existing.instance, [], signal);
}

async function renewAll(
  { api, registrar, history, context, settings, converter, ids }: SinkOptions,
  refs: readonly InstanceRef[],
  signal: AbortSignal,
): Promise<Result<readonly InstanceRef[]>> {
  const targetOf = ({ serviceId, instanceId }: InstanceRef) => {
    const location = ids.parseServiceId(serviceId)?.location;
    if (location === undefined) return undefined;
    const written = history.recentById(location, instanceId);
    if (written !== undefined) return written;
    const cached = context.informer.cache.get(keyAt(location, instanceId));
    // An unlisted copy is registered again, because an application may have its address now.
    if (cached?.origin === undefined || !cached.listed) return undefined;
    return { ...location, ...cached.data, intervalMs: ownerMark(instanceId, cached.leaseMs) };
  };

  const missing: InstanceRef[] = [];
  const mistyped = new Map<string, ServiceLocation & { readonly ephemeral: boolean }>();
  let error: RegistryError | undefined;
  await eachLimited(refs, renewConcurrency, async (ref) => {
    // A rejection concerns one copy, so only a server that does not answer stops the others.
    if (error?.kind === 'failed') return;
    const target = targetOf(ref);
    if (target === undefined) {
      missing.push(ref);
      return;
    }
    if (wantedType(settings, target) === (target.ephemeral ? 'persistent' : 'ephemeral')) {
      mistyped.set(locationKey(target), target);
    }
    // A persistent copy needs no renewal, and the source notices if it is gone.
    const occupant = target.ephemeral
      ? await api.renew(target, signal)
      : ({ ok: true, value: target } as const);
    if (!occupant.ok) error = occupant.error;
    // An application has the address now, or the copy was written before copies had marks.
    else if (!isMarked(occupant.value, target.intervalMs)) missing.push(ref);
    // The copy stays parked if this fails, and the next renewal tries again.
    else if (isParkingAddress(target)) await registrar.tryUnpark(target, ref.instanceId, signal);
  });
  for (const [key, { project, group, name, ephemeral }] of error === undefined ? mistyped : []) {
    const members = [...context.informer.cache.entries(key)];
    const isShared =
      context.tools.groups.has(key) || members.some(({ origin }) => origin === undefined);
    if (isShared && !api.generation().mixesTypes) continue;
    await converter.convert({ project, group, name }, !ephemeral, signal);
  }
  return error === undefined ? { ok: true, value: missing } : { ok: false, error };
}

function impliedServices({ registrar, settings, ids }: SinkOptions): ImpliedServices<Found> {
  return {
    kind: 'implied',
    validate: validateName,
    idOf: (service) => serviceIdOf(identityFor(service, settings.projects, settings.group)),
    keyOf: (serviceId) => ids.parseServiceId(serviceId)?.key,
    async list(serviceId, signal) {
      const listed = await registrar.list(ids.locate(serviceId).location, signal);
      if (!listed.ok) return listed;
      const siblings = listed.value;
      const members = siblings.filter((each) => refOf(each).serviceId === serviceId);
      return { ok: true, value: members.map((instance) => ({ instance, siblings })) };
    },
    flush(serviceId, copies, signal) {
      const instanceIds = new Set(copies.map(({ instance }) => idOf(instance)));
      return registrar.listVisible(ids.locate(serviceId).location, instanceIds, signal);
    },
  };
}

/** The source reads all servers anyway, so the writer need not probe them. */
function replicas({ registrar, history, settings, ids }: SinkOptions): Replicas<Found> {
  return {
    delete: ({ instance }, _server, signal) => registrar.removeStale(instance, signal),
    keyOf: ({ serviceId, instanceId }) => keyAt(ids.locate(serviceId).location, instanceId),
    isCurrent: ({ instance }) => history.isRegistered(instance),
    maxAgeMs: settings.longestSilenceSeconds * 1_000,
  };
}

/** After a move, two instances may have the id. The one that consumers see comes first. */
function withId(list: readonly NacosInstance[], id: string): readonly NacosInstance[] {
  const found = list.filter((each) => idOf(each) === id);
  return found.sort((left, right) => Number(right.enabled) - Number(left.enabled));
}

function validateSize(wanted: NacosInstance): Failed | undefined {
  const { [contentKeys.service]: _content, ...own } = wanted.metadata;
  const length = lengthOf(own);
  if (length <= metadataLimit) return undefined;
  return tooLarge(
    `instance ${idOf(wanted)} takes ${length} characters of metadata that cannot be left out, ` +
      `a Nacos holds ${metadataLimit}`,
  );
}

function validateName({ name }: Service): Failed | undefined {
  const problem = nameProblem(name);
  if (problem === undefined) return undefined;
  return failedAs(
    'invalid',
    `Nacos rejects the service name '${name.slice(0, 100)}': ${problem}; rename it by an import rule`,
  );
}
