// Events on their way to the main thread. One batch is under way at a time. While the main thread
// is busy, the next batch keeps the newest change of each member, and the newest few thousand other
// events.

import type { PoolEvent } from '../pool.ts';
import type { RoundTrips } from './protocol.ts';

/** Events that may wait. A higher value keeps more of a burst if the main thread stalls. */
const maxWaiting = 4096;

export interface Batch {
  readonly events: readonly PoolEvent[];
  readonly roundTrips: RoundTrips;
}

interface OutboxOptions {
  /** If `awaited`, the receiver calls `ready` after the batch. */
  readonly post: (batch: Batch, awaited: boolean) => void;
  /** Runs something in a later turn, when the events of this one have been added. */
  readonly defer: (run: () => void) => void;
}

export class Outbox {
  readonly #options: OutboxOptions;
  #waiting: PoolEvent[] = [];
  #roundTrips: RoundTrips = [];
  #inFlight = false;
  #scheduled = false;
  #dropped = 0;

  constructor(options: OutboxOptions) {
    this.#options = options;
  }

  /** Events that the main thread never received, because it was busy for too long. */
  get dropped(): number {
    return this.#dropped;
  }

  add(event: PoolEvent): void {
    this.#waiting.push(event);
    if (this.#waiting.length > maxWaiting) this.#shrink();
    this.#schedule();
  }

  /** Replaces the waiting round trips. */
  setRoundTrips(roundTrips: RoundTrips): void {
    this.#roundTrips = roundTrips;
    if (roundTrips.length > 0) this.#schedule();
  }

  /** Allows the next batch, because the receiver has handled the last one. */
  ready(): void {
    this.#inFlight = false;
    if (this.#waiting.length > 0 || this.#roundTrips.length > 0) this.#post(true);
  }

  /** Posts waiting events now, so that they arrive before the answer to a call. */
  flush(): void {
    if (this.#waiting.length > 0) this.#post(false);
  }

  #schedule(): void {
    if (this.#scheduled || this.#inFlight) return;
    this.#scheduled = true;
    this.#options.defer(() => {
      this.#scheduled = false;
      if (!this.#inFlight && this.#waiting.length + this.#roundTrips.length > 0) this.#post(true);
    });
  }

  #post(awaited: boolean): void {
    const batch = { events: this.#waiting, roundTrips: this.#roundTrips };
    this.#waiting = [];
    this.#roundTrips = [];
    if (awaited) this.#inFlight = true;
    this.#options.post(batch, awaited);
  }

  /** Keeps the newest change of each member, and the newer half of the other events. */
  #shrink(): void {
    const newest = new Map<string, PoolEvent>();
    for (const event of this.#waiting) {
      if ('member' in event) newest.set(event.member.name, event);
    }
    let excess = this.#waiting.filter((event) => !('member' in event)).length - maxWaiting / 2;
    this.#waiting = this.#waiting.filter((event) => {
      if ('member' in event) return newest.get(event.member.name) === event;
      // An eviction is the last event of a member and must not be lost.
      if (event.type === 'evicted') return true;
      excess -= 1;
      if (excess < 0) return true;
      this.#dropped += 1;
      return false;
    });
  }
}
