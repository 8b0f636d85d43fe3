// Measures how long a peer has been silent, across restarts, and independent of jumps of the wall clock.

import { Moment, type Clock } from '../../support/clock.ts';

export class SilenceClock {
  readonly #clock: Clock;
  readonly #startedMs: number;
  /** When the silence began, or begins after an announced absence. */
  #from: Moment;
  /** When `#from` was set; monotonic. */
  #notedMs: number;
  /** How much of the time since then does not count. */
  #frozenMs = 0;
  #lastHeard: Moment | undefined;
  #excusedMs = 0;
  #heardHere = false;
  #awayUntil: Moment | undefined;

  /**
   * @param lastHeardMs wall clock time of the last contact in an earlier process
   * @param awayUntilMs wall clock time of the return that it had announced then
   */
  constructor(clock: Clock, lastHeardMs: number | undefined, awayUntilMs?: number) {
    this.#clock = clock;
    this.#startedMs = clock.monotonicMs();
    this.#notedMs = this.#startedMs;
    if (lastHeardMs !== undefined) this.#lastHeard = Moment.stored(clock, lastHeardMs);
    if (awayUntilMs !== undefined)
      this.#awayUntil = Moment.stored(clock, awayUntilMs, lastHeardMs ?? 0);
    this.#from = this.#awayUntil ?? this.#lastHeard ?? new Moment(clock);
  }

  /** What the next process needs. A wrong wall clock does not change the dates of an earlier one. */
  get dates(): Readonly<Record<'lastHeardMs' | 'awayUntilMs', number | undefined>> {
    return { lastHeardMs: this.#lastHeard?.dateMs, awayUntilMs: this.#awayUntil?.dateMs };
  }
  /** Wall clock time of the last contact, in this process or an earlier one. */
  get lastHeardMs(): number | undefined {
    return this.#lastHeard?.pastMs;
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
    return this.#awayUntil?.dueMs;
  }
  /** Negative while an announced absence lasts: the time until its end. */
  get silentForMs(): number {
    return this.#from.agoMs - this.#frozenMs;
  }
  get listeningForMs(): number {
    return this.#clock.monotonicMs() - this.#startedMs;
  }

  /** Notes a contact at this wall clock time. */
  heard(atMs: number): void {
    this.#heardHere = true;
    this.#lastHeard = new Moment(this.#clock, atMs);
    this.#excusedMs = 0;
    this.#awayUntil = undefined;
    this.#countFrom(new Moment(this.#clock));
  }

  /** Notes that this process has not run for some time, and so could hear nobody: this is no silence of the peer. */
  frozen(forMs: number): void {
    this.#frozenMs = Math.min(this.#clock.monotonicMs() - this.#notedMs, this.#frozenMs + forMs);
  }

  /** Notes that the peer did not have to be heard for this long after the last contact: silence counts from then. */
  excused(forMs: number): void {
    const beforeMs = this.#frozenMs;
    this.frozen(forMs);
    this.#excusedMs += Math.round(this.#frozenMs - beforeMs);
  }

  /** Notes an announced absence of this length: silence counts from its end. */
  away(forMs: number): void {
    this.#awayUntil = new Moment(this.#clock, this.#clock.nowMs() + forMs);
    this.#countFrom(this.#awayUntil);
  }

  #countFrom(from: Moment): void {
    this.#from = from;
    this.#notedMs = this.#clock.monotonicMs();
    this.#frozenMs = 0;
  }
}
