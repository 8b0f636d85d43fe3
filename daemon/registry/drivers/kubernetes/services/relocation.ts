// Moves copies that may not stay where they are: the owner of their name has arrived, an application has taken the name
// for something else, or their Service is gone and may not be created there. Each copy is written at its new place before
// it is deleted at the old one, and the name is given away only after the last one.

import { createKeyedLock } from '../../../../support/keyed-lock.ts';
import type { ServiceKey } from '../../../../model/service.ts';
import type { WriteResult } from '../../../driver.ts';
import { done, failedAs, type Failed } from '../../../write-failure.ts';
import { kubernetesFailure } from '../api.ts';
import { decodeSlice, isConsulAlias, sliceNameOf, type DecodedSlice } from '../codec.ts';
import { putCopy, type CopyWriterOptions } from '../copy-writer.ts';
import { isOurs } from '../ownership.ts';
import type { Placement } from './placement.ts';
import { familyIn, familyOf, serviceIdOf, type Identity, type ObjectName } from '../service-id.ts';
import { deleteSlice } from '../slice-writer.ts';
import { objectKey, type SliceObject } from '../wire.ts';

export interface RelocationOptions extends CopyWriterOptions {
  readonly placement: Placement;
  /** Pods find this service under another name now. */
  moved(key: ServiceKey): void;
}

interface Copy extends DecodedSlice {
  readonly slice: SliceObject;
}

export class Relocation {
  readonly #options: RelocationOptions;
  // Both by the key of the Service.
  readonly #lock = createKeyedLock();
  readonly #writing = new Map<string, Set<Promise<unknown>>>();

  constructor(options: RelocationOptions) {
    this.#options = options;
  }

  /** Runs a write of a copy once its place is clear of other services. Fails if its own service has to move. */
  async write<T>(
    identity: Identity,
    signal: AbortSignal,
    work: () => Promise<T>,
  ): Promise<T | Failed> {
    const { placement, watches } = this.#options;
    const key = objectKey(identity.place);
    const group = watches.view.group(key);
    const isOfOther =
      group !== undefined &&
      (group.service === undefined || familyIn(group.service) !== familyOf(identity.key));
    if (isOfOther || !placement.admits(identity)) {
      const cleared = await this.#clear(identity.place, signal);
      if (!cleared.ok) return cleared;
      if (!placement.admits(identity))
        return failedAs('service-gone', `the Service ${key} is another application's by now`);
    }
    const running = work();
    const writes = this.#writing.get(key) ?? new Set();
    this.#writing.set(key, writes.add(running));
    try {
      return await running;
    } finally {
      writes.delete(running);
      if (writes.size === 0) this.#writing.delete(key);
    }
  }

  /** Moves whatever is wrong at a place, although no copy has changed. */
  async settle(place: ObjectName, signal: AbortSignal): Promise<WriteResult<void>> {
    const { placement, watches, managed } = this.#options;
    const service = watches.view.group(objectKey(place))?.service;
    const own = service && placement.reclaim(service);
    if (own !== undefined) {
      for (const copy of this.#copiesAt(place)) {
        const written = await this.#copyTo(own, copy, signal);
        if (!written.ok) return written;
      }
      const forwarded = await managed.forward(place, own.name, signal);
      if (!forwarded.ok) return forwarded;
    }
    return this.#clear(place, signal);
  }

  #clear(place: ObjectName, signal: AbortSignal): Promise<WriteResult<void>> {
    const { placement, watches, managed } = this.#options;
    const key = objectKey(place);
    const serviceAt = () => watches.view.group(key)?.service;
    return this.#lock.run(key, async () => {
      await Promise.allSettled([...(this.#writing.get(key) ?? [])]);
      const before = serviceAt();
      // The engine removes copies that consul-k8s provides.
      if (before !== undefined && isConsulAlias(before)) return done;
      const isAdmitted = new Map<string, boolean>();
      for (const copy of this.#copiesAt(place)) {
        const { serviceId } = copy.instance;
        if (!isAdmitted.has(serviceId)) isAdmitted.set(serviceId, placement.admits(copy.identity));
        if (isAdmitted.get(serviceId) === true) continue;
        const moved = await this.#move(copy, before !== undefined && !isOurs(before), signal);
        if (!moved.ok) return moved;
      }
      const service = serviceAt();
      return service !== undefined && placement.isDisplaced(service)
        ? managed.vacate(place, signal)
        : done;
    });
  }

  /** Under the Service of another application, a copy would get that one's calls. So it leaves even without a new place. */
  async #move(copy: Copy, mustLeave: boolean, signal: AbortSignal): Promise<WriteResult<void>> {
    const options = this.#options;
    const { key } = copy.identity;
    const place = options.placement.assign(key);
    if (objectKey(place) === objectKey(copy.identity.place)) return done;
    const written = await this.#copyTo(place, copy, signal);
    if (!written.ok && !mustLeave) return written;
    const deleted = await deleteSlice(options, copy.slice, signal);
    if (!deleted.ok) return kubernetesFailure(deleted.error, `moving ${copy.instance.instanceId}`);
    // The engine has removed the copy meanwhile.
    if (!deleted.value && written.ok && written.value !== undefined)
      await deleteSlice(options, written.value, signal);
    options.moved(key);
    return done;
  }

  /** Returns the new slice, unless the copy was there already. */
  async #copyTo(
    place: ObjectName,
    { identity: { key }, instance, content }: Copy,
    signal: AbortSignal,
  ): Promise<WriteResult<SliceObject | undefined>> {
    const options = this.#options;
    const identity = { place, key };
    const sliceKey = objectKey({ ...place, name: sliceNameOf(identity, instance.instanceId) });
    const slices = options.watches.slices(place.namespace);
    if (slices?.get(sliceKey) !== undefined) return { ok: true, value: undefined };
    const copy = { ...instance, serviceId: serviceIdOf(identity) };
    const written = await this.write(identity, signal, () =>
      putCopy(options, copy, content, undefined, signal),
    );
    if (typeof written === 'string') return { ok: true, value: undefined };
    if (written.ok) return { ok: true, value: slices?.get(sliceKey) };
    return 'failure' in written
      ? written
      : kubernetesFailure(written.error, `moving ${instance.instanceId}`);
  }

  #copiesAt(place: ObjectName): readonly Copy[] {
    const { watches, settings } = this.#options;
    return [...(watches.view.group(objectKey(place))?.slices.values() ?? [])].flatMap((slice) => {
      const decoded = settings.isOwn(slice) ? decodeSlice(slice) : undefined;
      return decoded?.origin === undefined ? [] : [{ ...decoded, slice }];
    });
  }
}
