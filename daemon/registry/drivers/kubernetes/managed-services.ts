// Maintains our Services, which let pods find copies by a DNS name. A Service is created with its
// first copy, has the ports that its copies need, and is removed some time after its last copy. It
// also gets an `Endpoints` object, which Spring Cloud Kubernetes reads, because Kubernetes does not
// create one from slices.

import type { Timer } from '../../../support/clock.ts';
import { createKeyedLock } from '../../../support/keyed-lock.ts';
import type { Result } from '../../result.ts';
import { failedAs, failedBy, type Failed } from '../../http/write-failure.ts';
import type { WriteResult } from '../../driver.ts';
import type { BuiltInEnvironment } from '../../plugin/definition.ts';
import type { Client } from './client.ts';
import { isOurs, prefixed, decodeSlice } from './codec.ts';
import {
  manager,
  owner,
  objectKey,
  serviceShape,
  sliceManager,
  type ServiceObject,
  type SliceObject,
} from './wire.ts';
import { joinPorts, servicePortsOf, type NamedPort } from './ports.ts';
import type { Reader } from './source.ts';
import {
  familyOf,
  identityAnnotations,
  identityOf,
  type Identity,
  type ObjectName,
} from './service-id.ts';
import { createServiceImports } from './service-import.ts';
import type { Settings } from './settings.ts';

/** Changes within this time are written together. */
const debounceMs = 200;
/**
 * The pause is at least this many times as long as the last update, because updates take long with
 * thousands of copies.
 */
const pauseFactor = 10;
const maxCostMs = 1_000;
/** A Service of ours is kept this long without copies, because the next copy may follow soon. */
const emptyMs = 10_000;
/**
 * If somebody removes the Service of copies, its name remains free for this time. `kubectl replace
 * --force` needs that, for example. With a higher value, pods cannot call the copies for longer.
 */
const freeMs = 10_000;

export interface ManagedServices {
  /**
   * Returns the Service at this place. If there is none, it is created with these ports. Fails with
   * `service-gone` if it belongs to another application.
   */
  at(
    identity: Identity,
    ports: readonly NamedPort[],
    signal: AbortSignal,
  ): Promise<WriteResult<ServiceObject>>;
  /** Something changed at this place. */
  touched(place: string): void;
  /**
   * Removes the Service at once, if it is ours and empty, because nothing needs this place any
   * more.
   */
  clear(place: ObjectName, signal: AbortSignal): Promise<void>;
  /** This process writes copies from now on, so it also maintains the Services. */
  begin(): void;
  stop(): void;
}

export function createManagedServices(
  client: Client,
  reader: () => Reader,
  settings: Settings,
  { clock, logger, background }: BuiltInEnvironment,
  restand: (copy: SliceObject) => Promise<void>,
): ManagedServices {
  const lock = createKeyedLock();
  const imports = createServiceImports(client, () => clock.monotonicMs());
  const timers = new Map<string, { readonly timer: Timer; readonly dueMs: number }>();
  /** How long the last update of a place took. */
  const costs = new Map<string, number>();
  /** Since when copies at a place have no Service. */
  const withoutServiceSinceMs = new Map<string, number>();
  /** The `Endpoints` that were last written at a place. */
  const writtenEndpoints = new Map<string, string>();
  let isActive = false;
  let stopped = false;

  const pathOf = (kind: 'services' | 'endpoints', { namespace, name }: ObjectName): string =>
    `/api/v1/namespaces/${namespace}/${kind}/${name}`;

  const take = (answer: Result<unknown>, place: ObjectName): ServiceObject | undefined => {
    const read = answer.ok ? serviceShape.safeParse(answer.value) : undefined;
    if (read?.success !== true) return undefined;
    reader().services(place.namespace)?.wrote(read.data);
    return read.data;
  };
  const make = async (
    identity: Identity,
    ports: readonly NamedPort[],
    signal: AbortSignal,
  ): Promise<Result<unknown>> => {
    const { namespace, name } = identity.place;
    const { version: _, ...family } = identityAnnotations(identity);
    return client.call(
      'POST',
      `/api/v1/namespaces/${namespace}/services`,
      {
        metadata: { name, namespace, labels: { [manager]: owner }, annotations: prefixed(family) },
        spec: {
          ...(settings.options.headless ? { clusterIP: 'None' } : {}),
          ports: portsIn(ports),
        },
      },
      signal,
    );
  };

  /**
   * Adapts the Service and its `Endpoints` to the copies there. Returns the copies that have to be
   * adapted to the Service.
   */
  const reconcile = async (
    place: ObjectName,
    key: string,
    signal: AbortSignal,
  ): Promise<readonly SliceObject[]> => {
    const group = reader().view.group(key);
    const copies = [...(group?.slices.values() ?? [])].filter(
      ({ metadata }) => metadata.labels[sliceManager] === owner,
    );
    const service = group?.service;
    if (service !== undefined || copies.length === 0) withoutServiceSinceMs.delete(key);
    // An application may have taken over the Service, or its ports may have changed.
    if (service !== undefined && !isOurs(service)) return copies;
    const [first] = copies;
    if (first === undefined) {
      if (service !== undefined) await removeEmpty(place, service, signal);
      return [];
    }
    if (service === undefined) {
      const sinceMs = withoutServiceSinceMs.get(key) ?? clock.monotonicMs();
      withoutServiceSinceMs.set(key, sinceMs);
      const leftMs = sinceMs + freeMs - clock.monotonicMs();
      if (leftMs > 0) {
        touched(key, leftMs);
        return [];
      }
    }
    const ports = copies.reduce<readonly NamedPort[]>((joined, slice) => {
      const copy = decodeSlice(slice)?.instance;
      return copy === undefined ? joined : joinPorts(joined, servicePortsOf(copy));
    }, service?.spec.ports ?? []);
    const reconciled =
      service === undefined
        ? take(await make(identityOf(place, first.metadata.annotations), ports, signal), place)
        : ports.length > service.spec.ports.length
          ? await widen(place, ports, signal)
          : service;
    if (reconciled === undefined) return [];
    await imports.sync(reconciled, signal);
    if (settings.options.endpoints) await syncEndpoints(reconciled, place, key, copies, signal);
    return copies.filter((slice) => isStandby(slice, reconciled));
  };
  const widen = async (
    place: ObjectName,
    ports: readonly NamedPort[],
    signal: AbortSignal,
  ): Promise<ServiceObject | undefined> => {
    const found = await client.call('GET', pathOf('services', place));
    if (!found.ok) return undefined;
    // Keep everything that others have added.
    const full = found.value as { readonly spec: object };
    const existing = serviceShape.safeParse(full);
    if (!existing.success || !isOurs(existing.data)) return undefined;
    const more = joinPorts(existing.data.spec.ports, ports).slice(existing.data.spec.ports.length);
    const old = (full.spec as { readonly ports?: readonly object[] }).ports ?? [];
    const spec = { ...full.spec, ports: [...old, ...portsIn(more)] };
    return take(
      await client.call('PUT', pathOf('services', place), { ...full, spec }, signal),
      place,
    );
  };
  const removeEmpty = async (
    place: ObjectName,
    service: ServiceObject,
    signal: AbortSignal,
  ): Promise<void> => {
    const { uid, resourceVersion } = service.metadata;
    const slices = `/apis/discovery.k8s.io/v1/namespaces/${place.namespace}/endpointslices`;
    const selector = encodeURIComponent(`kubernetes.io/service-name=${place.name}`);
    const left = await client.call('GET', `${slices}?labelSelector=${selector}&limit=1`);
    const { items } = (left.ok ? left.value : {}) as { readonly items?: readonly unknown[] };
    if (items?.length !== 0) return;
    // The server refuses the removal if somebody has changed the Service meanwhile.
    const preconditions = { uid, resourceVersion };
    const gone = await client.call('DELETE', pathOf('services', place), { preconditions }, signal);
    if (gone.ok) reader().services(place.namespace)?.removed(service);
    writtenEndpoints.delete(objectKey(place));
  };
  const syncEndpoints = async (
    { metadata: { uid } }: ServiceObject,
    place: ObjectName,
    key: string,
    copies: readonly SliceObject[],
    signal: AbortSignal,
  ): Promise<void> => {
    const subsets = subsetsOf(copies);
    // Kubernetes removes the `Endpoints` of a Service with it.
    const json = JSON.stringify([uid, subsets]);
    if (writtenEndpoints.get(key) === json) return;
    const path = pathOf('endpoints', place);
    const found = await client.call('GET', path);
    if (!found.ok && !isMissing(found)) return;
    const existing = (found.ok ? found.value : {}) as {
      readonly metadata?: {
        readonly resourceVersion: string;
        readonly labels?: Record<string, string>;
      };
    };
    if (found.ok && existing.metadata?.labels?.[manager] !== owner) return;
    const labels = { [manager]: owner, 'endpointslice.kubernetes.io/skip-mirror': 'true' };
    const { resourceVersion } = existing.metadata ?? {};
    const metadata = {
      ...place,
      labels,
      ...(resourceVersion === undefined ? {} : { resourceVersion }),
    };
    const answer = found.ok
      ? await client.call('PUT', path, { metadata, subsets }, signal)
      : await client.call(
          'POST',
          path.slice(0, path.lastIndexOf('/')),
          { metadata, subsets },
          signal,
        );
    if (answer.ok) writtenEndpoints.set(key, json);
    else touched(key);
  };

  const touched = (key: string, leastMs = debounceMs): void => {
    if (!isActive || stopped) return;
    const group = reader().view.group(key);
    const isEmpty = group?.service !== undefined && group.slices.size === 0;
    const delayMs = isEmpty ? emptyMs : Math.max(leastMs, pauseFactor * (costs.get(key) ?? 0));
    const dueMs = clock.monotonicMs() + delayMs;
    const waiting = timers.get(key);
    if (waiting !== undefined && waiting.dueMs <= dueMs) return;
    waiting?.timer.cancel();
    const timer = clock.after(delayMs, () => {
      timers.delete(key);
      const [namespace = '', name = ''] = key.split('/');
      const reconcileAll = async (): Promise<void> => {
        const beganMs = clock.monotonicMs();
        const copies = await lock.run(key, () =>
          background.run(({ signal }) => reconcile({ namespace, name }, key, signal)),
        );
        if (copies === 'fenced') {
          // The next write or renewal of this process calls `begin`, which checks all places.
          isActive = false;
          return;
        }
        // Without the lock, because whoever writes one of them may be waiting for it.
        for (const slice of copies) await restand(slice);
        const tookMs = clock.monotonicMs() - beganMs;
        // With few copies, this is only the time that calls had to wait.
        if (tookMs > debounceMs) costs.set(key, Math.min(tookMs, maxCostMs));
        else costs.delete(key);
      };
      reconcileAll().catch((error: unknown) =>
        logger.error({ err: error, key }, 'a Service could not be settled'),
      );
    });
    timers.set(key, { timer, dueMs });
  };

  return {
    touched: (place) => touched(place),
    async at(identity, ports, signal) {
      const { place } = identity;
      const key = objectKey(place);
      const family = familyOf(identity.key);
      const judged = (service: ServiceObject): WriteResult<ServiceObject> => {
        const { metadata } = service;
        if (familyOf(identityOf(metadata, metadata.annotations).key) === family) {
          return { ok: true, value: service };
        }
        // Somebody created it after the copy got its place.
        return failedAs('service-gone', `the Service ${key} is another application's by now`);
      };
      const known = reader().view.group(key)?.service;
      if (known !== undefined) return judged(known);
      return lock.run(key, async (): Promise<WriteResult<ServiceObject>> => {
        signal.throwIfAborted();
        const made = reader().view.group(key)?.service;
        if (made !== undefined) return judged(made);
        let answer = await make(identity, ports, signal);
        const isTaken =
          !answer.ok && answer.error.kind === 'refused' && answer.error.status === 409;
        if (isTaken) answer = await client.call('GET', pathOf('services', place));
        if (!answer.ok) return writeFailed(answer, `making the Service ${key}`);
        const service = take(answer, place);
        if (service !== undefined) return judged(service);
        return failedAs('server-error', `the Service ${key} cannot be read`);
      });
    },
    async clear(place, signal) {
      const key = objectKey(place);
      await lock.run(key, async () => {
        const service = reader().view.group(key)?.service;
        if (service !== undefined && isOurs(service)) await removeEmpty(place, service, signal);
      });
    },
    begin() {
      if (isActive) return;
      isActive = true;
      // Another process may have written them meanwhile.
      writtenEndpoints.clear();
      // Complete what an earlier run has left unfinished.
      for (const [key] of reader().view.groups()) touched(key);
    },
    stop() {
      stopped = true;
      for (const { timer } of timers.values()) timer.cancel();
    },
  };
}

/**
 * Returns whether a copy still stands by for an application whose Service was removed. Its ports then
 * have the names of that Service, so that nothing leads to them.
 */
function isStandby({ endpoints, ports }: SliceObject, { spec }: ServiceObject): boolean {
  return (
    endpoints.some(({ conditions }) => conditions.terminating === true) ||
    ports.some((port) => spec.ports.every(({ name }) => name !== port.name))
  );
}

/** A Service must have a port. This one is used if no copy can be called. */
const noPort: NamedPort = { name: 'http', port: 80 };

function portsIn(ports: readonly NamedPort[]): readonly object[] {
  return (ports.length === 0 ? [noPort] : ports).map(({ name, port }) => ({
    name,
    port,
    targetPort: port,
    protocol: 'TCP',
    ...(name === 'http' || name === 'https' ? { appProtocol: name } : {}),
  }));
}

/** Returns the subsets of an `Endpoints` object. Addresses with the same ports share a subset. */
function subsetsOf(copies: readonly SliceObject[]): readonly object[] {
  const byPorts = new Map<string, { readonly ip: string }[]>();
  for (const { endpoints, ports } of copies) {
    const [endpoint] = endpoints;
    const [ip] = endpoint?.addresses ?? [];
    if (ip === undefined || endpoint?.conditions.ready !== true) continue;
    const json = JSON.stringify(
      ports.map(({ name, port, protocol }) => ({ name, port, protocol })),
    );
    const existing = byPorts.get(json) ?? [];
    existing.push({ ip });
    byPorts.set(json, existing);
  }
  return [...byPorts]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([ports, addresses]) => ({
      addresses: addresses.sort((left, right) => (left.ip < right.ip ? -1 : 1)),
      ports: JSON.parse(ports) as unknown,
    }));
}

/** Returns the failure of a write. A full quota is answered like a missing right. */
export function writeFailed(
  { error: error }: Result<unknown> & { readonly ok: false },
  action: string,
): Failed {
  const failed = failedBy(error, action);
  const isQuota = error.kind === 'refused' && error.message.includes('exceeded quota');
  return isQuota ? failedAs('quota', failed.failure.detail) : failed;
}

/** Returns whether the API server answered that the object does not exist. */
export function isMissing(outcome: Result<unknown>): boolean {
  return !outcome.ok && outcome.error.kind === 'refused' && outcome.error.status === 404;
}
