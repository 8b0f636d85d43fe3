// Maintains our Services, which let pods find copies by a DNS name. A Service is created with its first copy, has the
// ports that its copies need, and is deleted some time after its last copy.

import type { Timer } from '../../../support/clock.ts';
import { createKeyedLock } from '../../../support/keyed-lock.ts';
import type { WriteResult } from '../../driver.ts';
import { failedAs } from '../../write-failure.ts';
import type { BuiltInEnvironment } from '../../plugin/definition.ts';
import type { Result } from '../../result.ts';
import { markForConsulK8s } from '../../codec/other-tools.ts';
import { collectionPath, isConflict, kubernetesFailure, objectPath, slicesPath } from './api.ts';
import type { Client } from './client.ts';
import type { ClusterFamilies } from './cluster-families.ts';
import type { ClusterWatches } from './cluster-watches.ts';
import { decodeSlice, isOurs, prefixed } from './codec.ts';
import { LegacyEndpoints } from './legacy-endpoints.ts';
import type { Copy } from './ports.ts';
import { syncSecondFamily } from './second-family.ts';
import {
  familyIn,
  familyOf,
  identityAnnotations,
  identityOf,
  type Identity,
  type ObjectName,
} from './service-id.ts';
import { createServiceImports, type ServiceImports } from './service-import.ts';
import { changeTo, hasPortsFor, shapeOf, type Shape } from './service-shape.ts';
import type { Settings } from './settings.ts';
import {
  manager,
  objectKey,
  owner,
  serviceShape,
  sliceManager,
  type ServiceObject,
  type SliceObject,
} from './wire.ts';

/** Changes within this time are written together. */
const debounceMs = 200;
/** With thousands of copies an update takes long, so the pause after it is this many times as long. */
const pauseFactor = 10;
const maxCostMs = 1_000;
/** A Service of ours is kept this long without copies, because the next copy may follow soon. */
const keepEmptyMs = 10_000;
/**
 * If somebody deletes the Service of copies, its name remains free for this time, which `kubectl replace --force` needs.
 * Pods cannot call the copies meanwhile.
 */
const keepFreeMs = 10_000;

export interface ManagedServicesOptions {
  readonly client: Client;
  readonly watches: ClusterWatches;
  readonly settings: Settings;
  readonly families: ClusterFamilies;
  readonly environment: BuiltInEnvironment;
  /** Adapts a copy of this site to the current state of its Service. */
  rewrite(copy: SliceObject): Promise<void>;
}

export class ManagedServices {
  readonly #options: ManagedServicesOptions;
  readonly #client: Client;
  readonly #imports: ServiceImports;
  readonly #endpoints: LegacyEndpoints;
  // The lock and the maps are by the key of the Service.
  readonly #lock = createKeyedLock();
  readonly #scheduled = new Map<string, { readonly timer: Timer; readonly dueMs: number }>();
  readonly #lastCostMs = new Map<string, number>();
  readonly #withoutServiceSinceMs = new Map<string, number>();
  #state: 'idle' | 'active' | 'stopped' = 'idle';

  constructor(options: ManagedServicesOptions) {
    this.#options = options;
    this.#client = options.client;
    this.#imports = createServiceImports(options.client, () => this.#now());
    this.#endpoints = new LegacyEndpoints(options.client);
    options.watches.groupChanged.on((key) => this.#schedule(key));
  }

  /** Starts to maintain the Services, which is the job of the process that writes the copies. */
  activate(): void {
    if (this.#state !== 'idle') return;
    this.#state = 'active';
    // Another process may have written meanwhile, or left something unfinished.
    this.#endpoints.forgetAll();
    for (const key of this.#options.watches.view.groupKeys()) this.#schedule(key);
  }

  stop(): void {
    this.#state = 'stopped';
    for (const { timer } of this.#scheduled.values()) timer.cancel();
  }

  /** Returns the Service of an identity, or creates it for this copy. */
  async ensure(
    identity: Identity,
    copy: Copy,
    signal: AbortSignal,
  ): Promise<WriteResult<ServiceObject>> {
    const key = objectKey(identity.place);
    const watched = this.#serviceAt(key);
    const service: WriteResult<ServiceObject> =
      watched === undefined
        ? await this.#lock.run(key, () => this.#getOrCreate(identity, copy, signal))
        : { ok: true, value: watched };
    if (!service.ok || familyIn(service.value) === familyOf(identity.key)) return service;
    // Somebody created it after the name was assigned to the copy.
    return failedAs('service-gone', `the Service ${key} is another application's by now`);
  }

  /** Deletes a Service at once, if it is ours and has no slices. */
  deleteIfEmpty(place: ObjectName, signal: AbortSignal): Promise<void> {
    const key = objectKey(place);
    return this.#lock.run(key, async () => {
      const service = this.#serviceAt(key);
      if (service !== undefined && isOurs(service)) await this.#deleteEmpty(service, signal);
    });
  }

  #now(): number {
    return this.#options.environment.clock.monotonicMs();
  }

  #serviceAt(key: string): ServiceObject | undefined {
    return this.#options.watches.view.group(key)?.service;
  }

  #schedule(key: string, minDelayMs = debounceMs): void {
    if (this.#state !== 'active') return;
    const { clock, logger } = this.#options.environment;
    const group = this.#options.watches.view.group(key);
    const isEmpty = group?.service !== undefined && group.slices.size === 0;
    const pauseMs = pauseFactor * (this.#lastCostMs.get(key) ?? 0);
    const delayMs = isEmpty ? keepEmptyMs : Math.max(minDelayMs, pauseMs);
    const dueMs = this.#now() + delayMs;
    const scheduled = this.#scheduled.get(key);
    if (scheduled !== undefined && scheduled.dueMs <= dueMs) return;
    scheduled?.timer.cancel();
    const timer = clock.after(delayMs, () => {
      this.#scheduled.delete(key);
      this.#run(key).catch((error: unknown) => {
        logger.error({ err: error, key }, 'a Service could not be reconciled');
      });
    });
    this.#scheduled.set(key, { timer, dueMs });
  }

  async #run(key: string): Promise<void> {
    const { background } = this.#options.environment;
    const beganMs = this.#now();
    const copies = await this.#lock.run(key, () =>
      background.run(({ signal }) => this.#reconcile(key, signal)),
    );
    if (copies === 'fenced') {
      // The next write or renewal of this process activates it again, which checks all Services.
      if (this.#state === 'active') this.#state = 'idle';
      return;
    }
    // Without the lock, because whoever writes one of these copies may be waiting for it.
    for (const slice of copies) await this.#options.rewrite(slice);
    const tookMs = this.#now() - beganMs;
    // With few copies, this is only the time that calls had to wait.
    if (tookMs > debounceMs) this.#lastCostMs.set(key, Math.min(tookMs, maxCostMs));
    else this.#lastCostMs.delete(key);
  }

  /** Adapts a Service of ours to its copies. Returns the copies that must be adapted to their Service. */
  async #reconcile(key: string, signal: AbortSignal): Promise<readonly SliceObject[]> {
    const { watches, settings } = this.#options;
    const { service, slices } = watches.view.group(key) ?? {};
    const copies = [...(slices?.values() ?? [])].filter(
      ({ metadata }) => metadata.labels[sliceManager] === owner,
    );
    const [first] = copies;
    if (service !== undefined || first === undefined) this.#withoutServiceSinceMs.delete(key);
    const group = watches.view.group(key);
    const { known } = this.#options.families;
    if (group && (await syncSecondFamily(this.#client, group, known, signal)) === 'retry') {
      this.#schedule(key);
    }
    // An application may have taken over the Service, or changed its ports.
    if (service !== undefined && !isOurs(service)) return copies;
    if (first === undefined) {
      if (service !== undefined) await this.#deleteEmpty(service, signal);
      return [];
    }
    const instances = copies.flatMap((slice) => decodeSlice(slice)?.instance ?? []);
    const shape = await this.#shapeOf(first.metadata, instances, service);
    const reconciled = await (service === undefined
      ? this.#recreate(key, first, shape, signal)
      : this.#reshape(service, shape, signal));
    if (reconciled === undefined) return [];
    await this.#imports.sync(reconciled, signal);
    if (settings.options.endpoints) {
      if ((await this.#endpoints.sync(reconciled, copies, signal)) === 'retry') this.#schedule(key);
    }
    return copies.filter((slice) => isStandby(slice, reconciled));
  }

  async #getOrCreate(
    identity: Identity,
    copy: Copy,
    signal: AbortSignal,
  ): Promise<WriteResult<ServiceObject>> {
    signal.throwIfAborted();
    const key = objectKey(identity.place);
    const watched = this.#serviceAt(key);
    if (watched !== undefined) return { ok: true, value: watched };
    const shape = await this.#shapeOf(identity.place, [copy], undefined);
    let answer = await this.#create(identity, shape, signal);
    if (isConflict(answer)) {
      answer = await this.#client.call('GET', objectPath('services', identity.place));
    }
    if (!answer.ok) return kubernetesFailure(answer.error, `making the Service ${key}`);
    const service = this.#record(answer);
    if (service === undefined) return failedAs('server-error', `the Service ${key} cannot be read`);
    return { ok: true, value: service };
  }

  /** Creates the Service of copies that somebody has deleted, once its name has been free for long enough. */
  async #recreate(
    key: string,
    copy: SliceObject,
    shape: Shape,
    signal: AbortSignal,
  ): Promise<ServiceObject | undefined> {
    const sinceMs = this.#withoutServiceSinceMs.get(key) ?? this.#now();
    this.#withoutServiceSinceMs.set(key, sinceMs);
    const waitMs = sinceMs + keepFreeMs - this.#now();
    if (waitMs > 0) {
      this.#schedule(key, waitMs);
      return undefined;
    }
    const [namespace = '', name = ''] = key.split('/');
    const identity = identityOf({ namespace, name }, copy.metadata.annotations);
    return this.#record(await this.#create(identity, shape, signal));
  }

  #create(identity: Identity, shape: Shape, signal: AbortSignal): Promise<Result<unknown>> {
    const { namespace, name } = identity.place;
    const { version: _, ...family } = identityAnnotations(identity);
    const body = {
      metadata: {
        name,
        namespace,
        labels: { ...shape.labels, [manager]: owner },
        annotations: { ...prefixed(family), ...markForConsulK8s },
      },
      spec: shape.spec,
    };
    return this.#client.call('POST', collectionPath('services', namespace), body, signal);
  }

  async #shapeOf(
    { namespace }: ObjectName,
    copies: readonly Copy[],
    current: ServiceObject | undefined,
  ): Promise<Shape> {
    const { settings, families } = this.#options;
    const { headless } = settings.options;
    return shapeOf(copies, { headless, families: await families.find(namespace), current });
  }

  async #reshape(
    service: ServiceObject,
    shape: Shape,
    signal: AbortSignal,
  ): Promise<ServiceObject | undefined> {
    const change = changeTo(service, shape);
    if (change === 'none') return service;
    const { metadata } = service;
    const path = objectPath('services', metadata);
    if (change === 'replace') {
      const preconditions = { uid: metadata.uid, resourceVersion: metadata.resourceVersion };
      if (!(await this.#client.call('DELETE', path, { preconditions }, signal)).ok)
        return undefined;
      const identity = identityOf(metadata, metadata.annotations);
      return this.#record(await this.#create(identity, shape, signal));
    }
    // The watch drops most fields, but the update must keep everything that others have added.
    const found = await this.#client.call('GET', path);
    if (!found.ok) return undefined;
    const full = found.value as { readonly metadata: object; readonly spec: object };
    const current = serviceShape.safeParse(full).data;
    if (current === undefined || !isOurs(current)) return undefined;
    const { 'primary-port-name': _, secured: __, ...labels } = current.metadata.labels;
    const body = {
      metadata: { ...full.metadata, labels: { ...labels, ...shape.labels } },
      spec: { ...full.spec, ...shape.spec },
    };
    return this.#record(await this.#client.call('PUT', path, body, signal));
  }

  async #deleteEmpty(service: ServiceObject, signal: AbortSignal): Promise<void> {
    const { metadata } = service;
    const slices = await this.#client.call('GET', `${slicesPath(metadata)}&limit=1`);
    const { items } = (slices.ok ? slices.value : {}) as { readonly items?: readonly unknown[] };
    if (items?.length !== 0) return;
    // The server rejects the deletion if somebody has changed the Service meanwhile.
    const preconditions = { uid: metadata.uid, resourceVersion: metadata.resourceVersion };
    const path = objectPath('services', metadata);
    const deleted = await this.#client.call('DELETE', path, { preconditions }, signal);
    if (deleted.ok) this.#options.watches.services(metadata.namespace)?.removed(service);
    this.#endpoints.forget(objectKey(metadata));
  }

  /** Adds the Service in an answer to the view, before the watch reports it. */
  #record(answer: Result<unknown>): ServiceObject | undefined {
    const service = answer.ok ? serviceShape.safeParse(answer.value).data : undefined;
    if (service !== undefined) {
      this.#options.watches.services(service.metadata.namespace)?.wrote(service);
    }
    return service;
  }
}

/** Whether a copy is still the reserve of an application whose Service was deleted, or has the ports of another shape. */
function isStandby(slice: SliceObject, service: ServiceObject): boolean {
  const copy = decodeSlice(slice)?.instance;
  return (
    slice.endpoints.some(({ conditions }) => conditions.terminating === true) ||
    (copy !== undefined && !hasPortsFor(service, slice, copy))
  );
}
