// Maintains our Services, which let pods find copies by a DNS name. A Service is created with its first copy, has the
// ports that its copies need, and is deleted some time after its last copy.

import { createKeyedLock } from '../../../../support/keyed-lock.ts';
import type { WriteResult } from '../../../driver.ts';
import { done, failedAs, isRefusal } from '../../../write-failure.ts';
import type { BuiltInEnvironment } from '../../../plugin/definition.ts';
import type { ClusterFamilies } from '../shape/cluster-families.ts';
import { decodeSlice, isMirror, movedTo, takesCopies } from '../codec.ts';
import { mirrorCopies } from './former-names.ts';
import { LegacyEndpoints } from './legacy-endpoints.ts';
import { isOurs } from '../ownership.ts';
import type { Placement } from './placement.ts';
import type { Copy } from '../shape/ports.ts';
import { syncSecondFamily } from '../shape/second-family.ts';
import { familyIn, familyOf, identityOf, type Identity, type ObjectName } from '../service-id.ts';
import { createServiceImports, type ServiceImports } from './service-import.ts';
import { needsReplacing, chooseShape, type Shape } from '../shape/service-shape.ts';
import { ServiceSchedule } from './service-schedule.ts';
import { ServiceWrites, type ServiceWritesOptions } from './service-writes.ts';
import { isStandby, Takeovers } from './takeover.ts';
import { objectKey, owner, sliceManager, type ServiceObject, type SliceObject } from '../wire.ts';

/** A Service of ours is kept this long without copies, because the next copy may follow soon. */
const keepEmptyMs = 10_000;
/**
 * If somebody deletes the Service of copies, its name remains free for this time, which `kubectl replace --force` needs.
 * Pods cannot call the copies meanwhile.
 */
const keepFreeMs = 10_000;
const retryMs = 5_000;

export interface ManagedServicesOptions extends ServiceWritesOptions {
  readonly environment: BuiltInEnvironment;
  readonly families: ClusterFamilies;
  readonly placement: Placement;
  /** Adapts a copy of this site to the current state of its Service. */
  rewrite(copy: SliceObject): Promise<void>;
  /** Moves the copies that may not stay at a place. */
  settle(place: ObjectName, signal: AbortSignal): Promise<WriteResult<void>>;
}

export class ManagedServices {
  readonly #options: ManagedServicesOptions;
  readonly #writes: ServiceWrites;
  readonly #imports: ServiceImports;
  readonly #endpoints: LegacyEndpoints;
  readonly #takeovers: Takeovers;
  readonly #due: ServiceSchedule;
  // The lock and the maps are by the key of the Service.
  readonly #lock = createKeyedLock();
  readonly #withoutServiceSinceMs = new Map<string, number>();
  /** The key of its former name. */
  readonly #formerNames = new Map<string, string>();
  /** Why the server refuses what is due for a Service. */
  readonly failures = new Map<string, string>();
  #state: 'idle' | 'active' | 'stopped' = 'idle';

  constructor(options: ManagedServicesOptions) {
    const { client, settings } = options;
    this.#options = options;
    this.#writes = new ServiceWrites(options);
    this.#imports = createServiceImports(client, settings.marks, () => this.#now());
    this.#endpoints = new LegacyEndpoints(client, settings);
    this.#takeovers = new Takeovers(client, settings.marks);
    const { clock, logger } = options.environment;
    this.#due = new ServiceSchedule(clock, (key) =>
      this.#run(key).catch((error: unknown) => {
        logger.error({ err: error, key }, 'a Service could not be reconciled');
      }),
    );
    options.watches.groupChanged.on((key) => {
      this.#schedule(key);
      const former = this.#formerNames.get(key);
      if (former !== undefined) this.#schedule(former);
      if (former !== undefined && this.#serviceAt(former) === undefined)
        this.#formerNames.delete(key);
      if (this.#serviceAt(key) === undefined) this.#imports.forget(key);
    });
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
    this.#due.stop();
  }

  /** Returns the Service of an identity, or creates it for this copy. */
  async ensure(
    identity: Identity,
    copy: Copy,
    signal: AbortSignal,
  ): Promise<WriteResult<ServiceObject>> {
    const key = objectKey(identity.place);
    const watched = (): WriteResult<ServiceObject> | undefined => {
      const value = this.#serviceAt(key);
      return value && { ok: true, value };
    };
    const create = async () =>
      watched() ??
      this.#writes.create(identity, await this.#shapeOf(identity.place, [copy], undefined), signal);
    const service = watched() ?? (await this.#lock.run(key, create));
    if (!service.ok) return service;
    this.#options.placement.release(identity);
    if (takesCopies(service.value) && familyIn(service.value) === familyOf(identity.key))
      return service;
    // Somebody created it after the name was assigned to the copy.
    return failedAs('service-gone', `the Service ${key} is another application's by now`);
  }

  /** Deletes the Service of an identity at once, if it is ours and has no slices. */
  deleteIfEmpty({ place, key }: Identity, signal: AbortSignal): Promise<void> {
    return this.#lock.run(objectKey(place), async () => {
      const service = this.#serviceAt(objectKey(place));
      if (service !== undefined && familyIn(service) === familyOf(key))
        await this.#retire(service, signal);
    });
  }

  /** Frees the name of a Service whose copies have moved. Its owner gets another cluster IP, which nobody has cached. */
  vacate(place: ObjectName, signal: AbortSignal): Promise<WriteResult<void>> {
    return this.#lock.run(objectKey(place), async () => {
      const cleared = await this.#syncOtherSlices(place, [], signal);
      const service = this.#serviceAt(objectKey(place));
      return cleared.ok && service !== undefined ? this.#deleteEmpty(service, signal) : cleared;
    });
  }

  /** Lets a Service lead to the copies under another name, so that its own can go. */
  forward(place: ObjectName, target: string, signal: AbortSignal): Promise<WriteResult<unknown>> {
    return this.#lock.run(objectKey(place), async () => {
      const service = this.#serviceAt(objectKey(place));
      const forwarded = service && (await this.#writes.forward(service, target, signal));
      return forwarded?.ok === false ? forwarded : this.#reconcile(place, signal);
    });
  }

  #now(): number {
    return this.#options.environment.clock.monotonicMs();
  }

  #serviceAt(key: string): ServiceObject | undefined {
    return this.#options.watches.view.group(key)?.service;
  }

  #schedule(key: string, minDelayMs?: number): void {
    if (this.#state !== 'active') return;
    const { service, slices } = this.#options.watches.view.group(key) ?? {};
    const isEmpty = service !== undefined && slices?.size === 0 && isOurs(service);
    this.#due.add(key, isEmpty ? keepEmptyMs : minDelayMs);
  }

  async #run(key: string): Promise<void> {
    if (this.#keepsFree(key)) return;
    const [namespace = '', name = ''] = key.split('/');
    const place = { namespace, name };
    const outcome = await this.#options.environment.background.run(async ({ signal }) => {
      const reconciled = await this.#lock.run(key, () => this.#reconcile(place, signal));
      // This and the rewrites run without the lock, because whoever writes a copy may be waiting for it.
      return { reconciled, settled: await this.#options.settle(place, signal) };
    });
    if (outcome === 'fenced') {
      // The next write or renewal of this process activates it again, which checks all Services.
      if (this.#state === 'active') this.#state = 'idle';
      this.failures.clear();
      return;
    }
    const failure = Object.values(outcome).find((result) => !result.ok)?.failure;
    if (failure !== undefined) this.#schedule(key, retryMs);
    if (failure !== undefined && isRefusal(failure)) this.failures.set(key, failure.detail);
    else this.failures.delete(key);
    const service = this.#serviceAt(key);
    if (service !== undefined && takesCopies(service)) {
      // An application may have taken over the Service, or changed its ports.
      const outdated = this.#copiesAt(key).filter(
        (slice) => !isOurs(service) || isStandby(slice, service),
      );
      for (const slice of outdated) await this.#options.rewrite(slice);
    }
  }

  /** Returns whether the Service of copies was deleted so recently that its name has to stay free. */
  #keepsFree(key: string): boolean {
    if (this.#serviceAt(key) !== undefined || this.#copiesAt(key).length === 0) {
      this.#withoutServiceSinceMs.delete(key);
      return false;
    }
    const sinceMs = this.#withoutServiceSinceMs.get(key) ?? this.#now();
    this.#withoutServiceSinceMs.set(key, sinceMs);
    const waitMs = sinceMs + keepFreeMs - this.#now();
    if (waitMs > 0) this.#schedule(key, waitMs);
    return waitMs > 0;
  }

  #copiesAt(key: string): readonly SliceObject[] {
    const slices = this.#options.watches.view.group(key)?.slices.values() ?? [];
    return [...slices].filter(
      (slice) => slice.metadata.labels[sliceManager] === owner && !isMirror(slice),
    );
  }

  /** Adapts a Service of ours to its copies, or leaves it to the application that has taken it. */
  async #reconcile(place: ObjectName, signal: AbortSignal): Promise<WriteResult<unknown>> {
    const { placement } = this.#options;
    const key = objectKey(place);
    const service = this.#serviceAt(key);
    const forwarded = service && this.#forwardedCopies(service);
    const copies = forwarded ?? this.#copiesAt(key);
    const [first] = copies;
    const isTaken = service !== undefined && !isOurs(service);
    const hadCopies = first !== undefined || this.#endpoints.has(key);
    const released = isTaken ? await this.#takeovers.release(service, hadCopies, signal) : done;
    if (first !== undefined && !isTaken) await this.#options.families.find(place.namespace);
    const mirrored = await this.#syncOtherSlices(place, forwarded ?? [], signal);
    if (isTaken || !mirrored.ok) return released.ok ? mirrored : released;
    if (first === undefined) return service === undefined ? done : this.#retire(service, signal);
    const identity = identityOf(place, first.metadata.annotations);
    if (service === undefined && !placement.admits(identity)) return done;
    const instances = copies.flatMap((slice) => decodeSlice(slice)?.instance ?? []);
    const content = await this.#shapeOf(place, instances, service);
    const isNew =
      service === undefined ||
      (!forwarded && needsReplacing(service, content) && (await this.#writes.isUnshared(service)));
    const written = await (isNew
      ? this.#writes.create(identity, content, signal, service)
      : this.#writes.update(service, content, signal));
    // A policy that refuses the update must not keep the `Endpoints` from following the copies.
    const current = written.ok ? written.value : this.#serviceAt(key);
    if (current === undefined || !isOurs(current)) return written;
    await this.#imports.sync(current, signal);
    const synced = await this.#endpoints.sync(current, copies, signal);
    return written.ok ? synced : written;
  }

  /** Writes the slices that only follow those of copies. */
  async #syncOtherSlices(
    place: ObjectName,
    forwarded: readonly SliceObject[],
    signal: AbortSignal,
  ): Promise<WriteResult<void>> {
    const mirrored = await mirrorCopies(this.#options, place, forwarded, signal);
    return mirrored.ok ? syncSecondFamily(this.#options, place, signal) : mirrored;
  }

  /** Returns the copies that a former name leads to. `undefined` for any other Service. */
  #forwardedCopies(service: ServiceObject): readonly SliceObject[] | undefined {
    const name = movedTo(service);
    if (name === undefined) return undefined;
    const target = objectKey({ ...service.metadata, name });
    this.#formerNames.set(target, objectKey(service.metadata));
    const family = familyIn(service);
    return this.#copiesAt(target).filter((slice) => {
      const key = decodeSlice(slice)?.identity.key;
      return key !== undefined && familyOf(key) === family;
    });
  }

  async #shapeOf(
    { namespace }: ObjectName,
    copies: readonly Copy[],
    current: ServiceObject | undefined,
  ): Promise<Shape> {
    const { settings, families } = this.#options;
    const { headless } = settings.options;
    return chooseShape(copies, { headless, families: await families.find(namespace), current });
  }

  /** Deletes a Service without copies, unless they would get another name when they return. */
  async #retire(service: ServiceObject, signal: AbortSignal): Promise<WriteResult<void>> {
    const { metadata } = service;
    const key = objectKey(metadata);
    const deleted = this.#options.placement.mayCreate(identityOf(metadata, metadata.annotations))
      ? await this.#deleteEmpty(service, signal)
      : done;
    const kept = this.#serviceAt(key);
    const isUnused = kept !== undefined && isOurs(kept) && this.#copiesAt(key).length === 0;
    return deleted.ok && isUnused ? this.#endpoints.sync(kept, [], signal) : deleted;
  }

  async #deleteEmpty(service: ServiceObject, signal: AbortSignal): Promise<WriteResult<void>> {
    if (!isOurs(service)) return done;
    this.#endpoints.forget(objectKey(service.metadata));
    return this.#writes.deleteEmpty(service, signal);
  }
}
