// Detects copies that somebody else removes or changes again and again while we keep writing them. Neither writer can
// end that, and each sees only its own half, so the status reports it.

import { instanceKey } from '../../registry/codec/instance-fields.ts';
import type { InstanceRef } from '../../registry/driver.ts';
import { Moment, type Clock } from '../../support/clock.ts';
import type { LocalCopy } from '../local/local-view.ts';
import type { TamperFigures } from '../types.ts';
import type { WriteEvent } from './write-event.ts';

/** How many losses are reported, each within `memoryMs` of the last. */
const tamperThreshold = 3;
/** Rarer losses have other causes: a person tries something out, or a registry loses its data. */
const memoryMs = 600_000;
/** How many copies are watched. If a registry has lost everything, nobody has tampered. */
const maxWatched = 10_000;

interface Watched {
  readonly ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>;
  /** `copyHash` of the copy before somebody changed it; `undefined` while it is as we wrote it. */
  lostHash: number | undefined;
  times: number;
  since: Moment;
  /** Monotonic. */
  lastMs: number;
}

export class TamperDetector {
  readonly #clock: Clock;
  readonly #serviceName: (serviceId: string) => string | undefined;
  /** In the order of their last loss. */
  readonly #watched = new Map<string, Watched>();

  constructor(clock: Clock, serviceName: (serviceId: string) => string | undefined) {
    this.#clock = clock;
    this.#serviceName = serviceName;
  }

  /** Records that a copy, given as it was, has vanished from the registry or changed there. */
  lost({ instance, hash }: LocalCopy): void {
    const key = instanceKey(instance);
    const nowMs = this.#clock.monotonicMs();
    const before = this.#watched.get(key);
    this.#watched.delete(key);
    this.#forget(nowMs);
    if (this.#watched.size >= maxWatched) return;
    const { serviceId, instanceId } = instance;
    const ref = { serviceId, instanceId };
    const begun = { ref, times: 0, since: new Moment(this.#clock) };
    const isOver = before === undefined || before.lastMs <= nowMs - memoryMs;
    this.#watched.set(key, { ...(isOver ? begun : before), lostHash: hash, lastMs: nowMs });
  }

  /** The registry may have lost its data, which explains the losses so far. */
  reset(): void {
    this.#watched.clear();
  }

  /** Counts a write that brings back the previous content. A restore does not count: the registry had lost its data. */
  onWrite(event: WriteEvent): void {
    const key = instanceKey(event.ref);
    const watched = this.#watched.get(key);
    if (event.type === 'removed') this.#watched.delete(key);
    if (event.type !== 'put' || watched === undefined) return;
    if (watched.lostHash === event.hash) watched.times += 1;
    watched.lostHash = undefined;
  }

  /** Returns `undefined` if no copy is being tampered with. */
  figures(): TamperFigures | undefined {
    this.#forget(this.#clock.monotonicMs());
    const tampered = [...this.#watched.values()].filter(({ times }) => times >= tamperThreshold);
    const [first] = tampered;
    if (first === undefined) return undefined;
    const worst = tampered.reduce((left, right) => (right.times > left.times ? right : left));
    return {
      copies: tampered.length,
      times: worst.times,
      service: this.#serviceName(worst.ref.serviceId) ?? '',
      sinceMs: worst.since.dateMs,
    };
  }

  #forget(nowMs: number): void {
    for (const [key, { lastMs }] of this.#watched) {
      if (lastMs > nowMs - memoryMs) break;
      this.#watched.delete(key);
    }
  }
}
