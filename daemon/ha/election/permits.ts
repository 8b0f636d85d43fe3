// Permits for the writes of one term. A write needs a permit to begin, and checks it before each
// request. Before the lead is given back, writes under way are awaited, so that none reaches the
// registry after those of the next leader.

import type { Clock } from '../../support/clock.ts';
import { onAbort } from '../../support/abort.ts';

export interface WritePermit {
  /** The epoch of the term, which the write is stamped with. */
  readonly epoch: number;
  /** Aborts with the caller's signal, and once the write may not continue. */
  readonly signal: AbortSignal;
  /** The permit was not given at once, so the reason for the write may no longer hold. */
  readonly isLate: boolean;
  /** Marks the write as finished. */
  end(): void;
}

/** The rules that the election sets. */
export interface PermitRules {
  /** The term in which writes may begin, now or later. `undefined` if there is none. */
  readonly term: () => { readonly epoch: number; readonly lease: string } | undefined;
  /** Whether a write may begin at this moment. */
  readonly mayBegin: () => boolean;
  /** Whether a write of this term may send its next request at this moment. */
  readonly mayContinue: (lease: string) => boolean;
  readonly clock: Clock;
}

/** How often a waiting write checks again by itself. */
const recheckMs = 100;

export class WritePermits {
  readonly #rules: PermitRules;
  #inFlight = 0;
  #waiters: (() => void)[] = [];

  constructor(rules: PermitRules) {
    this.#rules = rules;
  }

  /** Waits until a write may begin. Returns `undefined` if the term has ended, or `signal` aborts first. */
  async begin(signal: AbortSignal): Promise<WritePermit | undefined> {
    const { term, mayBegin } = this.#rules;
    const begun = term();
    let isLate = false;
    while (begun !== undefined && term()?.lease === begun.lease && !signal.aborted) {
      if (mayBegin()) return this.#permit(begun, signal, isLate);
      isLate = true;
      await this.#changed(recheckMs);
    }
    return undefined;
  }

  /** Lets waiting writes check the rules again. */
  wake(): void {
    for (const waiter of this.#waiters.splice(0)) waiter();
  }

  /** Waits until no write is under way. Returns false if one still is after `timeoutMs`. */
  async drained(timeoutMs: number): Promise<boolean> {
    const { clock } = this.#rules;
    const endMs = clock.monotonicMs() + timeoutMs;
    while (this.#inFlight > 0 && clock.monotonicMs() < endMs) {
      await this.#changed(endMs - clock.monotonicMs());
    }
    return this.#inFlight === 0;
  }

  #permit(
    { epoch, lease }: { epoch: number; lease: string },
    caller: AbortSignal,
    isLate: boolean,
  ): WritePermit {
    const { mayContinue } = this.#rules;
    const controller = new AbortController();
    const { signal } = controller;
    const unfollow = onAbort(caller, () => controller.abort(caller.reason));
    // Each request reads `aborted` before it begins (support/deadline.ts). A timer would be too
    // late: a process that wakes up handles the answers that have arrived before its timers.
    let aborted = caller.aborted;
    Object.defineProperty(signal, 'aborted', {
      get: () => {
        if (!aborted && (caller.aborted || !mayContinue(lease))) {
          aborted = true;
          controller.abort(caller.aborted ? caller.reason : new Error('the term is over'));
        }
        return aborted;
      },
    });
    // Node's own method does not read `aborted`.
    signal.throwIfAborted = () => {
      if (signal.aborted) throw signal.reason;
    };
    this.#inFlight += 1;
    let ended = false;
    return {
      epoch,
      signal,
      isLate,
      end: () => {
        if (ended) return;
        ended = true;
        unfollow();
        this.#inFlight -= 1;
        this.wake();
      },
    };
  }

  /** Resolves at the next change, or after `timeoutMs`. */
  #changed(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#rules.clock.after(timeoutMs, resolve);
      this.#waiters.push(() => {
        timer.cancel();
        resolve();
      });
    });
  }
}
