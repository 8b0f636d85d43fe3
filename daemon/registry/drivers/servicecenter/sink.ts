// The requests that write copies of instances (servicecenter.md §5, §6).

import type { Instance, ServiceKey } from '../../../model/service.ts';
import { readInstanceStamp, stampService } from '../../../model/stamp.ts';
import { inBatches } from '../../../support/batches.ts';
import { sleep } from '../../../support/clock.ts';
import { expiringMap } from '../../../support/expiring-map.ts';
import { createKeyedLock } from '../../../support/keyed-lock.ts';
import type { InformerContext, Sink } from '../../assemble.ts';
import type { InstanceRef, WriteResult } from '../../driver.ts';
import { untilError } from '../../each-limited.ts';
import type { Answer } from '../../http/answer.ts';
import { decodedCall, listIn, objectOf } from '../../http/json.ts';
import { done, failedAs, tooLarge } from '../../write-failure.ts';
import { codes, isRefusal, type ServiceCenterApi } from './api.ts';
import type { Capabilities } from './capabilities.ts';
import { isUnscoped } from './client.ts';
import { fitKey } from './codec.ts';
import { compareInstances, type InstanceDifference } from './content.ts';
import type { MongoDb } from './mongodb.ts';
import type { Tenant } from './options.ts';
import { createOwnerReads } from './owner-reads.ts';
import { createWriteSpacing } from './replication.ts';
import type { ServerDefaults } from './server-defaults.ts';
import { createServiceSink, type ServiceSinkOptions } from './service-sink.ts';
import { encodeInstance, encodeLargeInstance } from './wire.ts';
import { failedBy } from './write-failure.ts';

/**
 * Limits for bodies, in bytes: two of the server (§14), and for large instances that of etcd, with
 * room for everything around the instance.
 */
const limits = { instance: 5 * 1024, properties: 3 * 1024, large: 1_500_000 };
/** Instances in one heartbeat. 1,000 take 11 ms of the server, and 20,000 are refused (§6). */
export const renewBatchSize = 1_000;
/** The server's cache may keep the lease of a removed instance for this long. */
const cachedLeaseMs = 10_000;
/** More than can be removed in that time. */
const maxCachedLeases = 200_000;
/** Lists that are read in parallel to find the missing instances of a failed batch. */
const listsParallel = 6;
/** Attempts to register a copy that was just removed. After them, the write fails and is repeated later. */
const registrations = 3;
/** The pauses before reads of a new copy at a MongoDB. The server stores its queue every 100 ms, and after errors every 5 s. */
const storedAfterMs = [0, 150, 300, 600, 1_200, 2_400, 2_400];

/** A prefix, because the registry finds instances by the beginning of their id. */
const standInPrefix = 'next-';
const standInIdOf = ({ instanceId }: Instance): string => (standInPrefix + instanceId).slice(0, 64);

export interface SinkOptions extends ServiceSinkOptions {
  readonly defaults: ServerDefaults;
  readonly mongodb: MongoDb;
  readonly informer: Pick<InformerContext, 'wrote' | 'deleted' | 'cacheOf'>;
  readonly lacks: (ref: InstanceRef) => boolean;
}

export function createSink(options: SinkOptions): Sink<Instance> {
  const { api, defaults, informer, mongodb, protections } = options;
  const pathOf = (serviceId: string, instanceId?: string): string =>
    `/registry/microservices/${encodeURIComponent(serviceId)}/instances` +
    (instanceId === undefined ? '' : `/${encodeURIComponent(instanceId)}`);

  /** Reads as part of a write. The few connections for reads would limit its pace, and make the source wait. */
  const lookUp = (
    tenant: Tenant,
    { serviceId, instanceId }: Pick<InstanceRef, 'serviceId' | 'instanceId'>,
    signal: AbortSignal,
  ): ReturnType<ServiceCenterApi['instance']> =>
    api.instance(tenant, serviceId, instanceId, signal, 'write');

  const readOwner = createOwnerReads(
    api,
    options.clock,
    (ref) => informer.cacheOf(ref).instancesOf(ref.serviceId)?.size,
  );

  const replication = () => options.capabilities()?.replication;
  const spacing = createWriteSpacing(options.clock, replication);

  const justRemoved = expiringMap<string, true>(options.clock, {
    ttlMs: cachedLeaseMs,
    max: maxCachedLeases,
  });

  /** The stand-ins of failed replacements, until the copy is back or the engine has had time to miss it. */
  const lastStandIns = expiringMap<string, true>(options.clock, {
    ttlMs: cachedLeaseMs,
    max: maxCachedLeases,
  });

  /** The server that the added properties were learnt from. */
  let learning: { readonly server: Capabilities; readonly done: Promise<void> } | undefined;

  /**
   * Learns which properties the registry adds to all instances (2.1 and later). A copy that was
   * just written and renewed differs only by these.
   */
  const learnOnce = (tenant: Tenant, copy: Instance, signal: AbortSignal): Promise<void> => {
    const server = options.capabilities();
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
      defaults.adds(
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
    // A registration is never skipped, and so does not wait.
    spacing.wrote(copy);
    const answer = await api.raw(key, 'POST', path, body, signal);
    if (answer.kind !== 'ok') return failedBy(answer, `register ${copy.instanceId}`);
    defaults.renewed(copy.instanceId);
    return done;
  };

  /** Reads a copy back, and returns whether it is there. */
  const isStored = async (
    key: ServiceKey,
    copy: Instance,
    signal: AbortSignal,
  ): Promise<WriteResult<boolean>> => {
    for (const pauseMs of mongodb.isUsed ? storedAfterMs : [0]) {
      if (pauseMs > 0) await sleep(options.clock, pauseMs, signal);
      const found = await lookUp(key, copy, signal);
      if (!found.ok) return failedBy(found.error, `read ${copy.instanceId}`);
      if (found.value !== undefined) return { ok: true, value: true };
    }
    return { ok: true, value: false };
  };

  /**
   * Registers a copy, and reads it back if it was just removed. While its cache still has the old lease, the registry
   * answers 200 and registers nothing (§5). At a MongoDB, the write lasts until the copy is stored, so that nobody misses it
   * and registers it a second time.
   */
  const register = async (
    key: ServiceKey,
    copy: Instance,
    signal: AbortSignal,
    encoded = encodeInstance(copy),
  ): Promise<WriteResult<void>> => {
    await mongodb.detect(key, copy.serviceId, signal);
    for (let attempt = 0; attempt < registrations; attempt += 1) {
      const sent = await send(key, copy, signal, encoded);
      if (!sent.ok) return sent;
      if (mongodb.isUsed || justRemoved.has(copy.instanceId)) {
        const stored = await isStored(key, copy, signal);
        if (!stored.ok) return stored;
        if (!stored.value) continue;
      }
      lastStandIns.delete(standInIdOf(copy));
      await learnOnce(key, copy, signal);
      return done;
    }
    return failedAs('server-error', `register ${copy.instanceId}: accepted, but not stored`);
  };

  const unregister = async (ref: InstanceRef, signal: AbortSignal): Promise<WriteResult<void>> => {
    const path = pathOf(ref.serviceId, ref.instanceId);
    await spacing.wait(ref, signal);
    const answer = await api.raw(ref, 'DELETE', path, undefined, signal);
    // Whatever the answer: the lease may have ended just before, or the answer may be lost.
    justRemoved.set(ref.instanceId, true);
    if (answer.kind === 'ok') defaults.removed(ref.instanceId);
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
    const write = async (part: string, content?: string): Promise<Answer> => {
      await spacing.wait(copy, signal);
      spacing.wrote(copy);
      return api.raw(key, 'PUT', `${path}/${part}`, content, signal);
    };
    // Where the registry replicates, the status would have to wait after this write.
    if (what.properties || replication() === undefined) {
      const properties = await write('properties', body);
      if (isGone(properties)) return register(key, copy, signal);
      if (properties.kind !== 'ok') return failedBy(properties, `change ${copy.instanceId}`);
    }
    if (!what.status) return done;
    const status = await write(`status?value=${copy.status}`);
    if (isGone(status)) return register(key, copy, signal);
    return status.kind === 'ok' ? done : failedBy(status, `change ${copy.instanceId}`);
  };

  const standInLock = createKeyedLock();

  /**
   * Removes our own copy and registers it again, because no call can change endpoints, health check
   * and similar fields (§5). Meanwhile, consumers find a stand-in. If the process ends before the
   * stand-in is removed, the engine removes it later, because its id is not that of a copy.
   */
  const replace = (
    key: ServiceKey,
    copy: Instance,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const standIn = { ...copy, instanceId: standInIdOf(copy) };
    return standInLock.run(standIn.instanceId, () => swap(key, copy, standIn, signal));
  };

  /** The engine takes a stand-in for a duplicate, even while it is all that consumers find. */
  const removeStandIn = (ref: InstanceRef, signal: AbortSignal): Promise<WriteResult<void>> =>
    standInLock.run(ref.instanceId, async () =>
      lastStandIns.has(ref.instanceId)
        ? failedAs('server-error', `remove ${ref.instanceId}: its copy is not back yet`)
        : unregister(ref, signal),
    );

  const swap = async (
    key: ServiceKey,
    copy: Instance,
    standIn: Instance,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const covered = await register(key, standIn, signal);
    if (!covered.ok) return covered;
    // The writer only knows of the put as a whole, but a read may see each of its steps.
    informer.wrote(key, standIn);
    const remove = async ({ serviceId, instanceId }: Instance): Promise<WriteResult<void>> => {
      const ref = { domain: key.domain, project: key.project, serviceId, instanceId };
      const removed = await unregister(ref, signal);
      if (removed.ok) informer.deleted(ref);
      return removed;
    };
    let result: WriteResult<void> | undefined;
    try {
      const removed = await remove(copy);
      result = removed.ok ? await register(key, copy, signal) : removed;
    } finally {
      if (result?.ok !== true) lastStandIns.set(standIn.instanceId, true);
    }
    if (!result.ok) return result;
    informer.wrote(key, copy);
    return remove(standIn);
  };

  /**
   * Returns which instances of a batch the registry no longer knows. Reads their lists, because
   * heartbeats must not be bisected (§6).
   */
  const findMissing = async (
    tenant: Tenant,
    doubtful: readonly InstanceRef[],
    signal: AbortSignal,
  ): Promise<WriteResult<readonly InstanceRef[]>> => {
    const missing: InstanceRef[] = [];
    const byService = Map.groupBy(doubtful, ({ serviceId }) => serviceId);
    const error = await untilError([...byService], listsParallel, async ([serviceId, refs]) => {
      const list = await api.instances(tenant, serviceId, signal);
      if (!list.ok) return list.error;
      const there = new Set(list.value?.map(({ instanceId }) => instanceId));
      missing.push(...refs.filter(({ instanceId }) => !there.has(instanceId)));
      return undefined;
    });
    if (error !== undefined) return failedBy(error, 'look for missing instances');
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
    const doubtful = await decodedCall(
      (check) => api.raw(tenant, 'PUT', '/registry/heartbeats', body, signal, check),
      (renewed) => erroredOf(renewed, refs),
    );
    if (!doubtful.ok && isGone(doubtful.error)) return findMissing(tenant, refs, signal);
    if (!doubtful.ok && isUnscoped(doubtful.error)) {
      // At least one service is gone, and the server has renewed none of the instances.
      const missing = await findMissing(tenant, refs, signal);
      if (!missing.ok) return missing;
      const gone = new Set(missing.value);
      if (gone.size === 0)
        return failedAs('server-error', `renew leases: ${doubtful.error.message}`);
      const others = refs.filter((ref) => !gone.has(ref));
      const renewed = await renewChunk(tenant, others, signal);
      return renewed.ok ? { ok: true, value: [...gone, ...renewed.value] } : renewed;
    }
    if (!doubtful.ok) return failedBy(doubtful.error, `renew ${refs.length} leases`);
    for (const { instanceId } of refs) defaults.renewed(instanceId);
    if (doubtful.value.length === 0) return { ok: true, value: [] };
    return findMissing(tenant, doubtful.value, signal);
  };

  return {
    services: createServiceSink(options),
    failedBy,
    decode: (instance) => instance,

    async get(ref, signal) {
      const found = await readOwner(ref, signal);
      return found.ok ? { ok: true, value: found.value === undefined ? [] : [found.value] } : found;
    },
    // A registration never changes an existing instance (§5), and the next poll shows any difference.
    peek: (ref, intent) => (intent === 'put' && options.lacks(ref) ? [] : undefined),
    read: (ref, signal) => api.instance(ref, ref.serviceId, ref.instanceId, signal),

    async put({ key, copy, existing }, signal) {
      const encoded = encodeInstance(copy);
      const bytes = Buffer.byteLength(encoded);
      if (bytes > limits.large) {
        return tooLarge(
          `instance ${copy.instanceId} takes ${bytes} bytes, the registry ${limits.large}`,
        );
      }
      if (existing === undefined) {
        return protections.addInstance(() => register(key, copy, signal, encoded));
      }
      if (mongodb.takeDuplicate(copy.instanceId)) return replace(key, copy, signal);
      const compare = (): InstanceDifference => {
        const [found, wanted] = [defaults.normalise(existing), defaults.normalise(copy)];
        const mayBeRaised = options.capabilities()?.floorIsSure === false;
        return compareInstances(found, mayBeRaised ? raisedLike(found, wanted) : wanted);
      };
      let difference = compare();
      if (difference.properties) {
        await learnOnce(key, copy, signal);
        difference = compare();
      }
      if (difference.rest) return replace(key, copy, signal);
      const isChanged = difference.status || difference.properties;
      return isChanged ? change(key, copy, difference, signal) : 'unchanged';
    },

    delete: (_instance, ref, signal) =>
      ref.instanceId.startsWith(standInPrefix)
        ? removeStandIn(ref, signal)
        : protections.delete(
            () => informer.cacheOf(ref).find(ref)?.listed === true,
            () => unregister(ref, signal),
            signal,
          ),

    async renew(refs, signal) {
      const missing: InstanceRef[] = [];
      const byTenant = Map.groupBy(refs, ({ domain, project }) => `${domain}\n${project}`);
      for (const ofTenant of byTenant.values()) {
        for (const chunk of inBatches(ofTenant, renewBatchSize)) {
          const [first] = chunk;
          if (first === undefined) continue;
          await mongodb.detect(first, first.serviceId, signal);
          const result = await renewChunk(first, chunk, signal);
          if (!result.ok) return result;
          missing.push(...result.value);
        }
      }
      return { ok: true, value: missing };
    },
  };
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
