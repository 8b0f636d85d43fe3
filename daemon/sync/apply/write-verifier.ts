// Checks that the registry really has what it accepted from us, and no longer has what we removed: one server of a
// registry cluster may accept a write that the others never see. Regular readings usually show it; if none has done
// so for some time, the copy is read by itself.

import type { Instance, Service } from '../../model/service.ts';
import { instanceKey } from '../../registry/codec/instance-fields.ts';
import type { InstanceRef, RegistryDriver } from '../../registry/driver.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { WriteEvent } from './write-event.ts';

/** Readings of a busy registry may be seconds apart. */
const verifyAfterMs = 15_000;
const checkIntervalMs = 5_000;
/** How many copies are read in one round. */
const maxReadsPerCheck = 4;
/** How many copies are watched. Losses during a large import are random, so watching a part is enough. */
const maxWatched = 10_000;

interface WriteVerifierOptions {
  readonly driver: Pick<RegistryDriver, 'readInstance'>;
  readonly clock: Clock;
  /** Whether the view of the registry is complete and reliable. */
  readonly answering: () => boolean;
  /** Receives copies that the registry does not have. */
  readonly missing: (refs: readonly InstanceRef[]) => void;
  /**
   * Receives a copy as the registry has it. That may be what it had before our write, which no reading reports. If we
   * removed the copy, `leftFrom` is the service that it was in.
   */
  readonly found: (copy: Instance, leftFrom: Service | undefined) => void;
  /** Whether no other write is under way. */
  readonly isAlone: () => boolean;
  /** Receives the time from a write until a reading showed it. */
  readonly detected: (lagMs: number) => void;
}

interface Awaited {
  readonly ref: InstanceRef;
  readonly atMs: number;
  /** For a removed or lost copy: the service that it was in. */
  readonly leftFrom?: Service;
  /** Its time until a reading shows it is typical, because nothing else was under way. */
  readonly isTimed?: boolean;
}

export class WriteVerifier {
  readonly #options: WriteVerifierOptions;
  /** Oldest write first. */
  readonly #awaited = new Map<string, Awaited>();
  readonly #abort = new AbortController();
  #timer: Timer | undefined;

  constructor(options: WriteVerifierOptions) {
    this.#options = options;
  }

  onWrite(event: WriteEvent): void {
    const { clock, isAlone } = this.#options;
    const { ref } = event;
    const atMs = clock.monotonicMs();
    if (event.type === 'removed') this.#await({ ref, atMs, leftFrom: event.service });
    // If the copy was written before, the next reading may still show the earlier write.
    else this.#await({ ref, atMs, isTimed: isAlone() && !this.#awaited.has(instanceKey(ref)) });
  }

  /** A copy has left the view without a reading. If it is still there, no reading reports it, and it would never be removed. */
  onLost(ref: InstanceRef, leftFrom: Service): void {
    this.#await({ ref, atMs: this.#options.clock.monotonicMs(), leftFrom });
  }

  /** A reading has shown the copy, or that it is gone. */
  seen(ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>): void {
    if (this.#awaited.size === 0) return;
    const key = instanceKey(ref);
    const awaited = this.#awaited.get(key);
    if (awaited === undefined) return;
    this.#awaited.delete(key);
    const { clock, detected } = this.#options;
    if (awaited.isTimed === true) detected(clock.monotonicMs() - awaited.atMs);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#abort.abort(new Error('the syncer stops'));
  }

  #await(one: Awaited): void {
    const key = instanceKey(one.ref);
    this.#awaited.delete(key);
    if (this.#awaited.size >= maxWatched || this.#abort.signal.aborted) return;
    this.#awaited.set(key, one);
    this.#timer ??= this.#options.clock.after(checkIntervalMs, () => void this.#check());
  }

  async #check(): Promise<void> {
    const { driver, clock, answering, missing, found } = this.#options;
    const { signal } = this.#abort;
    const beforeMs = clock.monotonicMs() - verifyAfterMs;
    const due = [...this.#awaited.values()].slice(0, maxReadsPerCheck);
    try {
      for (const { ref, atMs, leftFrom } of answering() ? due : []) {
        if (atMs > beforeMs) break;
        const answer = await driver.readInstance(ref, signal);
        if (!answer.ok || this.#awaited.get(instanceKey(ref))?.atMs !== atMs) continue;
        this.#awaited.delete(instanceKey(ref));
        if (answer.value !== undefined) found(answer.value, leftFrom);
        else if (leftFrom === undefined) missing([ref]);
      }
    } catch (error) {
      // Only stopping may interrupt a request; anything else is a fault in the driver.
      if (!signal.aborted) throw error;
    }
    this.#timer = undefined;
    if (this.#awaited.size === 0 || signal.aborted) return;
    this.#timer = clock.after(checkIntervalMs, () => void this.#check());
  }
}
