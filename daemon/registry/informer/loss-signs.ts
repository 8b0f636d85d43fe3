// Notices that a registry has lost its data, or that another one answers, although no connection was cut. Applications
// only deregister themselves: if our copies or most services have gone with them, something else has happened.

import { isCanaryService } from '../../model/canary.ts';
import type { InstanceRecord, Missing } from './cache-records.ts';
import type { Tracker } from './tracker.ts';

/** Copies that disappear within this time of each other are one loss. */
const windowMs = 10_000;

type Absent<Data> = Missing<InstanceRecord<Data>>;

export class LossSigns<Data> {
  readonly #tracker: Tracker<Data>;
  /** Judged only when a native is missing too, because a read may show our deletion before it is acknowledged. */
  #copies: { readonly missing: Absent<Data>; readonly isCanary: boolean }[] = [];
  #copiesBefore = 0;
  #lastMs = -Infinity;

  constructor(tracker: Tracker<Data>) {
    this.#tracker = tracker;
  }

  /** Whether copies were lost at this time or later. The natives that went with them may not have been read yet. */
  hasLostCopiesSince(sinceMs: number): boolean {
    return this.#lastMs >= sinceMs && this.#hasLostCopies();
  }

  /** Takes the instances that were newly found absent. Returns whether natives among them may have been lost. */
  add(absent: readonly Absent<Data>[], nowMs: number): boolean {
    const { cache } = this.#tracker;
    if (nowMs - this.#lastMs > windowMs) this.#copies = [];
    for (const missing of absent) {
      // A copy that no read has shown may never have been stored.
      if (missing.item.origin === undefined || missing.item.page === 0) continue;
      if (this.#copies.length === 0) this.#copiesBefore = cache.copies;
      this.#copies.push({ missing, isCanary: cache.isCanary(missing.item) });
      this.#lastMs = nowMs;
    }
    const natives = absent.filter(
      (each) => each.isNative === true && !each.deregistered && !each.lossless,
    );
    const isLoss =
      (natives.some((each) => each.lastPresentMs <= this.#lastMs) && this.#hasLostCopies()) ||
      this.#hasLostServices(natives);
    if (isLoss) this.#copies = [];
    return isLoss;
  }

  #hasLostCopies(): boolean {
    const lost = this.#copies.filter(
      ({ missing: { item, deregistered, lossless }, isCanary }) =>
        // A canary always counts as deregistered, because nobody waits for it.
        (isCanary || !deregistered) && !lossless && !this.#tracker.hasDeleted(item),
    );
    return lost.some(({ isCanary }) => isCanary) || lost.length * 2 > this.#copiesBefore;
  }

  /** Whether one of these has gone with its real service, and so have most services of that time. */
  #hasLostServices(natives: readonly Absent<Data>[]): boolean {
    const { cache, realServices } = this.#tracker;
    const orphan = natives.find(({ item }) => realServices?.missing.has(item.serviceId));
    if (orphan === undefined) return false;
    const known = [...cache.services()].filter(
      ({ service, addedMs }) =>
        service !== undefined && !isCanaryService(service) && addedMs <= orphan.lastPresentMs,
    );
    const lost = known.filter(
      ({ serviceId }) => realServices?.missing.get(serviceId)?.deregistered === false,
    );
    return lost.length * 2 > known.length;
  }
}
