// Measures how long a peer has been silent, across restarts, and independent of jumps of the wall clock.

import type { Clock } from '../../support/clock.ts';

export class SilenceClock {
  readonly #clock: Clock;
  readonly #startedMs: number;
  /** Silence before `#heardAtMs`; negative during an announced absence: the time until its end. */
  #silentBeforeMs: number;
  #heardAtMs: number;
  #lastHeardMs: number | undefined;
  #excusedMs = 0;
  #heardHere = false;
  #awayUntilMs: number | undefined;

  /**
   * @param lastHeardMs wall clock time of the last contact in an earlier process
   * @param awayUntilMs wall clock time of the return that it had announced then
   */
  constructor(clock: Clock, lastHeardMs: number | undefined, awayUntilMs?: number) {
    this.#clock = clock;
    this.#startedMs = clock.monotonicMs();
    this.#heardAtMs = this.#startedMs;
    this.#lastHeardMs = lastHeardMs;
    this.#awayUntilMs = awayUntilMs;
    // The wall clock may be far behind after a boot.
    const nowMs = Math.max(clock.nowMs(), lastHeardMs ?? 0);
    this.#silentBeforeMs = nowMs - (awayUntilMs ?? lastHeardMs ?? nowMs);
  }

  /** Wall clock time of the last contact, in this process or an earlier one. */
  get lastHeardMs(): number | undefined {
    return this.#lastHeardMs;
  }
  /** How long after `lastHeardMs` its silence began. */
  get excusedMs(): number {
    return this.#excusedMs;
  }
  /** Whether it has connected to this process. */
  get heardHere(): boolean {
    return this.#heardHere;
  }
  /** Wall clock time of its announced return; `undefined` if it has announced none, or has connected since. */
  get awayUntilMs(): number | undefined {
    return this.#awayUntilMs;
  }
  /** Negative while an announced absence lasts: the time until its end. */
  get silentForMs(): number {
    return this.#silentBeforeMs + this.#clock.monotonicMs() - this.#heardAtMs;
  }
  get listeningForMs(): number {
    return this.#clock.monotonicMs() - this.#startedMs;
  }

  /** Notes a contact at this wall clock time. */
  heard(atMs: number): void {
    this.#heardHere = true;
    this.#lastHeardMs = atMs;
    this.#excusedMs = 0;
    this.#silentBeforeMs = 0;
    this.#awayUntilMs = undefined;
    this.#heardAtMs = this.#clock.monotonicMs();
  }

  /** Notes that this process has not run for some time, and so could hear nobody: this is no silence of the peer. */
  frozen(forMs: number): void {
    this.#heardAtMs = Math.min(this.#clock.monotonicMs(), this.#heardAtMs + forMs);
  }

  /** Notes that the peer did not have to be heard for this long after the last contact: silence counts from then. */
  excused(forMs: number): void {
    const beforeMs = this.#heardAtMs;
    this.frozen(forMs);
    this.#excusedMs += Math.round(this.#heardAtMs - beforeMs);
  }

  /** Notes an announced absence of this length: silence counts from its end. */
  away(forMs: number): void {
    this.#awayUntilMs = this.#clock.nowMs() + forMs;
    this.#silentBeforeMs = -forMs;
    this.#heardAtMs = this.#clock.monotonicMs();
  }
}
