// The calls that write copies of instances (servicecenter.md §5, §6). registry/writer/instances.ts decides
// whether a copy may be written.

import type { Instance, ServiceKey } from '../../../model/service.ts';
import { readInstanceStamp, stampService } from '../../../model/stamp.ts';
import type { InstanceRef, WriteResult } from '../../driver.ts';
import { codes, isRefusal, outcome, type ServiceCenterApi } from './api.ts';
import type { Capabilities } from './capabilities.ts';
import { compareInstances, type InstanceDifference } from './content.ts';
import { listIn, objectOf } from '../../http/json.ts';
import { inBatches } from '../../../support/batches.ts';
import { createCopyWriter, type CopyWriter } from '../../writer/instances.ts';
import { untilTrouble } from '../../each-limited.ts';
import { fitKey } from './codec.ts';
import type { ServerDefaults } from './server-defaults.ts';
import { isUnscoped, type Answer } from './client.ts';
import { createKeyedLock } from '../../../support/keyed-lock.ts';
import type { Tenant } from './options.ts';
import { RecentIds } from './recent-ids.ts';
import { encodeInstance, encodeLargeInstance } from './wire.ts';
import { done, failedAs, tooLarge } from '../../http/write-failure.ts';
import { failedBy } from './write-failure.ts';

/**
 * Limits for bodies, in bytes: two of the server (§14), and for large instances that of etcd, with
 * room for everything around the instance.
 */
const limits = { instance: 5 * 1024, properties: 3 * 1024, large: 1_500_000 };
/** Instances in one heartbeat. 1,000 take 11 ms of the server, and 20,000 are refused (§6). */
export const renewBatch = 1_000;
/** The feed shows a copy within this time after its registration. */
const feedLagMs = 10_000;
/** Lists that are read in parallel to find the missing instances of a failed batch. */
const listsParallel = 6;
/** Attempts to register a copy that was just removed. After them, the write fails and is repeated later. */
const registrations = 3;

export interface InstanceWriterParts {
  readonly api: ServiceCenterApi;
  readonly habits: ServerDefaults;
  nowMs(): number;
  server(): Capabilities | undefined;
  /**
   * Returns whether the feed's view is complete and lacks the instance, so that there is nothing to
   * compare with.
   */
  isUnknown(tenant: Tenant, serviceId: string, instanceId: string): boolean;
  /** Called after a copy was registered. */
  registered(tenant: Tenant, copy: Instance): void;
  /** Called after we removed an instance. */
  takenOut(tenant: Tenant, serviceId: string, instanceId: string): void;
}

export function createInstanceWriter(parts: InstanceWriterParts): CopyWriter {
  const { api } = parts;
  const pathOf = (serviceId: string, instanceId?: string): string =>
    `/registry/microservices/${encodeURIComponent(serviceId)}/instances` +
    (instanceId === undefined ? '' : `/${encodeURIComponent(instanceId)}`);

  /** Reads as part of a write. The few connections for reads would limit its pace, and make the feed wait. */
  const lookUp = (
    tenant: Tenant,
    { serviceId, instanceId }: Pick<InstanceRef, 'serviceId' | 'instanceId'>,
    signal: AbortSignal,
  ): ReturnType<ServiceCenterApi['instance']> =>
    api.instance(tenant, serviceId, instanceId, signal, 'write');

  /** The feed may lack these copies, although they exist. */
  const justRegistered = new RecentIds(feedLagMs);
  /** The cache of the registry may still have the leases of these copies. */
  const justRemoved = new RecentIds(feedLagMs);

  /** The server that the added properties were learnt from. */
  let learning: { readonly server: Capabilities; readonly done: Promise<void> } | undefined;

  /**
   * Learns which properties the registry adds to all instances (2.1 and later). A copy that was
   * just written and renewed differs only by these.
   */
  const learnOnce = (tenant: Tenant, copy: Instance, signal: AbortSignal): Promise<void> => {
    const server = parts.server();
    const before = learning?.done ?? Promise.resolve();
    if (server?.findWithoutVersion !== 'accepted' || learning?.server === server) return before;
    const body = JSON.stringify({ properties: copy.properties });
    if (Buffer.byteLength(body) > limits.properties) return before;
    const learn = async (): Promise<void> => {
      const path = pathOf(copy.serviceId, copy.instanceId);
      const put = await api.raw(tenant, 'PUT', `${path}/properties`, body, signal);
      await api.raw(tenant, 'PUT', `${path}/heartbeat`, undefined, signal);
      const found = await lookUp(tenant, copy, signal);
      if (put.kind !== 'ok' || !found.ok || found.value === undefined) {
        learning = undefined;
        return;
      }
      const { properties } = found.value;
      parts.habits.adds(
        Object.keys(properties).filter((name) => properties[name] !== copy.properties[name]),
      );
    };
    learning = { server, done: learn() };
    return learning.done;
  };

  const send = async (
    key: ServiceKey,
    copy: Instance,
    signal: AbortSignal,
    encoded: string,
  ): Promise<WriteResult<void>> => {
    let body = encoded;
    let path = pathOf(copy.serviceId);
    if (Buffer.byteLength(body) > limits.instance) {
      const origin = readInstanceStamp(copy.properties)?.originCluster ?? '';
      body = encodeLargeInstance(fitKey(key), copy, stampService({}, origin));
      path = '/registry/microservices';
    }
    const answer = await api.raw(key, 'POST', path, body, signal);
    if (answer.kind !== 'ok') return failedBy(answer, `register ${copy.instanceId}`);
    parts.habits.renewed(copy.instanceId);
    parts.registered(key, copy);
    justRegistered.add(copy.instanceId, parts.nowMs());
    await learnOnce(key, copy, signal);
    return done;
  };

  /**
   * Registers a copy, and reads it back if it was just removed. While its cache still has the old lease, the registry
   * answers 200 and registers nothing (§5).
   */
  const register = async (
    key: ServiceKey,
    copy: Instance,
    signal: AbortSignal,
    encoded = encodeInstance(copy),
  ): Promise<WriteResult<void>> => {
    for (let attempt = 0; attempt < registrations; attempt += 1) {
      const sent = await send(key, copy, signal, encoded);
      if (!sent.ok || !justRemoved.has(copy.instanceId)) return sent;
      const found = await lookUp(key, copy, signal);
      if (!found.ok) return failedBy(found.error, `read ${copy.instanceId}`);
      if (found.value !== undefined) return done;
    }
    return failedAs('server-error', `register ${copy.instanceId}: accepted, but not stored`);
  };

  const unregister = async (
    tenant: Tenant,
    ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const path = pathOf(ref.serviceId, ref.instanceId);
    const answer = await api.raw(tenant, 'DELETE', path, undefined, signal);
    // Whatever the answer: the lease may have ended just before, or the answer may be lost.
    justRemoved.add(ref.instanceId, parts.nowMs());
    if (answer.kind === 'ok') parts.takenOut(tenant, ref.serviceId, ref.instanceId);
    if (answer.kind === 'ok' || isGone(answer)) return done;
    return failedBy(answer, `remove ${ref.instanceId}`);
  };

  /**
   * Writes the properties first, because this repairs a cache that a console has damaged (§10).
   * Then the write of the status keeps them.
   */
  const change = async (
    key: ServiceKey,
    copy: Instance,
    what: { readonly status: boolean; readonly properties: boolean },
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const path = pathOf(copy.serviceId, copy.instanceId);
    const body = JSON.stringify({ properties: copy.properties });
    if (Buffer.byteLength(body) > limits.properties) return replace(key, copy, signal);
    const properties = await api.raw(key, 'PUT', `${path}/properties`, body, signal);
    if (isGone(properties)) return register(key, copy, signal);
    if (properties.kind !== 'ok') return failedBy(properties, `change ${copy.instanceId}`);
    if (!what.status) return done;
    const status = await api.raw(
      key,
      'PUT',
      `${path}/status?value=${copy.status}`,
      undefined,
      signal,
    );
    if (isGone(status)) return register(key, copy, signal);
    return status.kind === 'ok' ? done : failedBy(status, `change ${copy.instanceId}`);
  };

  /**
   * Removes our own copy and registers it again, because no call can change endpoints, health check
   * and similar fields (§5). Meanwhile, consumers find a stand-in. If the process ends before the
   * stand-in is removed, the engine removes it later, because its id is not that of a copy.
   */
  const replace = async (
    key: ServiceKey,
    copy: Instance,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    // The prefix is necessary, because the registry finds instances by the beginning of their id.
    const standIn = { ...copy, instanceId: `next-${copy.instanceId}`.slice(0, 64) };
    const covered = await register(key, standIn, signal);
    if (!covered.ok) return covered;
    const removed = await unregister(key, copy, signal);
    const registered = removed.ok ? await register(key, copy, signal) : removed;
    return registered.ok ? unregister(key, standIn, signal) : registered;
  };

  /**
   * Returns which instances of a batch the registry no longer knows. Reads their lists, because
   * heartbeats must not be bisected (§6).
   */
  const findMissing = async (
    tenant: Tenant,
    suspects: readonly InstanceRef[],
    signal: AbortSignal,
  ): Promise<WriteResult<readonly InstanceRef[]>> => {
    const missing: InstanceRef[] = [];
    const byService = Map.groupBy(suspects, ({ serviceId }) => serviceId);
    const trouble = await untilTrouble([...byService], listsParallel, async ([serviceId, refs]) => {
      const list = await api.instances(tenant, serviceId, signal);
      if (!list.ok) return list.error;
      const there = new Set(list.value?.map(({ instanceId }) => instanceId));
      missing.push(...refs.filter(({ instanceId }) => !there.has(instanceId)));
      return undefined;
    });
    if (trouble !== undefined) return failedBy(trouble, 'look for missing instances');
    return { ok: true, value: missing };
  };

  const renewChunk = async (
    tenant: Tenant,
    refs: readonly InstanceRef[],
    signal: AbortSignal,
  ): Promise<WriteResult<readonly InstanceRef[]>> => {
    if (refs.length === 0) return { ok: true, value: [] };
    const pairs = refs.map(({ serviceId, instanceId }) => ({ serviceId, instanceId }));
    const body = JSON.stringify({ instances: pairs });
    const answer = await api.raw(tenant, 'PUT', '/registry/heartbeats', body, signal);
    if (isGone(answer)) return findMissing(tenant, refs, signal);
    if (isUnscoped(answer)) {
      // At least one service is gone, and the server has renewed none of the instances.
      const missing = await findMissing(tenant, refs, signal);
      if (!missing.ok) return missing;
      const gone = new Set(missing.value);
      if (gone.size === 0) return failedAs('server-error', `renew leases: ${answer.message}`);
      const others = refs.filter((ref) => !gone.has(ref));
      const renewed = await renewChunk(tenant, others, signal);
      return renewed.ok ? { ok: true, value: [...gone, ...renewed.value] } : renewed;
    }
    const suspects = outcome(answer, (renewed) => erroredOf(renewed, refs));
    if (!suspects.ok) return failedBy(suspects.error, `renew ${refs.length} leases`);
    for (const { instanceId } of refs) parts.habits.renewed(instanceId);
    if (suspects.value.length === 0) return { ok: true, value: [] };
    return findMissing(tenant, suspects.value, signal);
  };

  return createCopyWriter<{ readonly key: undefined }, Instance>({
    lock: createKeyedLock(),
    failedBy,
    // The service ids of this registry do not contain the identity.
    identityOf: () => ({ key: undefined }),
    lockOf: (_, { domain, project, serviceId, instanceId }) =>
      [domain, project, serviceId, instanceId].join(' '),
    stampIn: ({ properties }) => readInstanceStamp(properties),
    words: {
      foreign: ({ originCluster }) => `is a copy from ${originCluster}`,
      newer: (theirs, ours) => `was written in epoch ${theirs}, this writer is of ${ours}`,
    },

    async find(ref, _, { to }, signal) {
      const { serviceId, instanceId } = ref;
      const isNew =
        to === 'put' &&
        !justRegistered.has(instanceId) &&
        parts.isUnknown(ref, serviceId, instanceId);
      return isNew ? { ok: true, value: undefined } : lookUp(ref, ref, signal);
    },

    writeOf(copy, _, key) {
      const encoded = encodeInstance(copy);
      const bytes = Buffer.byteLength(encoded);
      if (bytes > limits.large) {
        return tooLarge(
          `instance ${copy.instanceId} takes ${bytes} bytes, the registry ${limits.large}`,
        );
      }
      return async (there, signal) => {
        if (there === undefined) return register(key, copy, signal, encoded);
        const { habits } = parts;
        const compare = (): InstanceDifference => {
          const [found, wanted] = [habits.normalise(there), habits.normalise(copy)];
          const mayBeRaised = parts.server()?.floorIsSure === false;
          return compareInstances(found, mayBeRaised ? raisedLike(found, wanted) : wanted);
        };
        let difference = compare();
        if (difference.properties) {
          await learnOnce(key, copy, signal);
          difference = compare();
        }
        if (difference.rest) return replace(key, copy, signal);
        const isChanged = difference.status || difference.properties;
        return isChanged ? change(key, copy, difference, signal) : done;
      };
    },

    remove: (_, ref, signal) => unregister(ref, ref, signal),

    async renew(refs, signal) {
      const missing: InstanceRef[] = [];
      const byTenant = Map.groupBy(refs, ({ domain, project }) => `${domain}\n${project}`);
      for (const ofTenant of byTenant.values()) {
        for (const chunk of inBatches(ofTenant, renewBatch)) {
          const [first] = chunk;
          if (first === undefined) continue;
          const result = await renewChunk(first, chunk, signal);
          if (!result.ok) return result;
          missing.push(...result.value);
        }
      }
      return { ok: true, value: missing };
    },

    read: (ref, _, signal) => api.instance(ref, ref.serviceId, ref.instanceId, signal),
  });
}

/**
 * Returns `wanted` with the interval and times of `found`, if these are higher. A new registration
 * would probably be raised to the same values.
 */
function raisedLike({ healthCheck: found }: Instance, wanted: Instance): Instance {
  const { healthCheck } = wanted;
  if (found === undefined || healthCheck === undefined) return wanted;
  const interval = Math.max(found.interval, healthCheck.interval);
  const times = Math.max(found.times, healthCheck.times);
  return { ...wanted, healthCheck: { ...healthCheck, interval, times } };
}

function isGone(answer: Answer): boolean {
  return isRefusal(answer, codes.instanceGone) || isRefusal(answer, codes.serviceGone);
}

/** Returns the instances for which 2.x reports an error. 1.x answers with an empty body (§6). */
function erroredOf(body: unknown, refs: readonly InstanceRef[]): readonly InstanceRef[] {
  if (body === undefined) return [];
  const errored = new Set<string>();
  for (const entry of listIn(objectOf(body, 'heartbeats').instances, 'heartbeats')) {
    const { serviceId, instanceId, errMessage } = objectOf(entry, 'heartbeat');
    if (typeof errMessage === 'string' && errMessage !== '') {
      errored.add(`${String(serviceId)}/${String(instanceId)}`);
    }
  }
  return refs.filter(({ serviceId, instanceId }) => errored.has(`${serviceId}/${instanceId}`));
}
