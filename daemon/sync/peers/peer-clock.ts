// How the dates in the records of a peer relate to our clock. Either clock may be set at any time.

import { ClockSteps, ClockWatch, redating, toleranceMs, type Clock } from '../../support/clock.ts';
import type { PeerInstance, PeerRecords } from './peer-records.ts';

/** A stream may be dead for this long before anybody notices. */
const unnoticedMs = 60_000;

export class PeerClock {
  readonly #clock: Clock;
  readonly #records: PeerRecords;
  /** Whether our wall clock was set since the offset was measured. */
  readonly #watch: ClockWatch;
  readonly #steps: ClockSteps;
  #offsetMs: number | undefined;
  /** Since when we know its clock to be set like this, monotonic. */
  #offsetSinceMs = 0;
  /** When we last had all its changes, monotonic. */
  #currentMs: number;
  /** How long we have last been without them. */
  #behindForMs = 0;

  constructor(clock: Clock, records: PeerRecords) {
    this.#clock = clock;
    this.#records = records;
    this.#watch = new ClockWatch(clock);
    this.#steps = new ClockSteps(clock);
    this.#currentMs = clock.monotonicMs();
  }

  /** Its clock minus ours. `undefined` until it is measured, also after our own clock was set. */
  get offsetMs(): number | undefined {
    return this.#watch.isSet ? undefined : this.#offsetMs;
  }

  /** Takes a heartbeat. `isCurrent`: we have every change that its registry has shown. */
  heard(offsetMs: number | undefined, isCurrent: boolean): void {
    const nowMs = this.#clock.monotonicMs();
    if (isCurrent) {
      if (nowMs - this.#currentMs > unnoticedMs) this.#behindForMs = nowMs - this.#currentMs;
      this.#currentMs = nowMs;
    }
    if (offsetMs === undefined || offsetMs === this.#offsetMs) return;
    const stepMs = offsetMs - (this.offsetMs ?? offsetMs);
    if (Math.abs(stepMs) > toleranceMs) {
      // Earlier dates may be right: a machine without a battery boots with the time of its last stop.
      const wrongMs = this.#clock.nowMs() + offsetMs - stepMs;
      this.#records.redate(
        'originTimeMs',
        redating(wrongMs - (nowMs - this.#offsetSinceMs) - unnoticedMs, wrongMs, stepMs),
      );
    }
    if (this.#offsetMs === undefined || Math.abs(stepMs) > toleranceMs) this.#offsetSinceMs = nowMs;
    this.#offsetMs = offsetMs;
    this.#watch.reset();
  }

  followOurs(): void {
    const redate = this.#steps.take();
    if (redate !== undefined) this.#records.redate('receivedAtMs', redate);
  }

  /**
   * Whether a change can be as old as its date says: not younger than its arrival, and no older than our ignorance of it.
   * A peer cannot correct a date from an earlier run or another replica.
   */
  isPossible({
    originTimeMs,
    spreadMs = 0,
    receivedAtMs,
  }: Pick<PeerInstance, 'originTimeMs' | 'spreadMs' | 'receivedAtMs'>): boolean {
    const ageMs = receivedAtMs - (originTimeMs + spreadMs - (this.#offsetMs ?? 0));
    const behindForMs = Math.max(this.#behindForMs, this.#clock.monotonicMs() - this.#currentMs);
    return ageMs >= -toleranceMs && ageMs <= behindForMs + unnoticedMs;
  }
}
