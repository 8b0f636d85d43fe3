// Time as a parameter: the real clock, or a virtual one in tests and simulations.

import { uptime } from 'node:os';
import { onAbort } from './abort.ts';

export interface Timer {
  cancel(): void;
}

export interface Clock {
  /** Wall clock, milliseconds since 1970. May jump, so remember a time as a `Moment`. */
  nowMs(): number;
  /** Milliseconds that never jump, for measurements and deadlines. */
  monotonicMs(): number;
  /** Grows by the time that the machine is suspended, which `monotonicMs` may leave out. */
  suspendedMs?(): number;
  /** Calls `run` once after `delayMs`. Never keeps the process alive by itself. */
  after(delayMs: number, run: () => void): Timer;
  /** The URL of a module that exports this clock as `clock`. Without it, worker threads use the system's. */
  readonly module?: string | undefined;
}

/** The uptime includes suspensions. It costs a system call, so it is only read when the other two clocks have moved apart. */
let lastUptime = { wallAheadMs: -Infinity, suspendedMs: 0 };

export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  suspendedMs() {
    const wallAheadMs = Date.now() - performance.now();
    if (Math.abs(wallAheadMs - lastUptime.wallAheadMs) > setByMs)
      lastUptime = { wallAheadMs, suspendedMs: uptime() * 1_000 - performance.now() };
    return lastUptime.suspendedMs;
  },
  after(delayMs, run) {
    const timer = setTimeout(run, delayMs);
    timer.unref();
    return { cancel: () => clearTimeout(timer) };
  },
};

/** Returns the clock of a `Clock.module`. A clock consists of functions, so it cannot be sent to a thread itself. */
export async function loadClock(module: string | undefined): Promise<Clock> {
  return module === undefined ? systemClock : ((await import(module)) as { clock: Clock }).clock;
}

/** Waits `delayMs`; rejects with the signal's reason when aborted. */
export function sleep(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted === true) {
      reject(signal.reason as Error);
      return;
    }
    const release = onAbort(signal, () => {
      timer.cancel();
      reject(signal?.reason as Error);
    });
    const timer = clock.after(delayMs, () => {
      release();
      resolve();
    });
  });
}

/** Calls `run` every `intervalMs`, first after one interval, until the timer is cancelled. `run` may cancel it. */
export function every(clock: Clock, intervalMs: number, run: () => void): Timer {
  const tick = (): void => {
    timer = clock.after(intervalMs, tick);
    run();
  };
  let timer = clock.after(intervalMs, tick);
  return { cancel: () => timer.cancel() };
}

/** The wall clock was set if it gains or loses this much against the monotonic one. Shorter steps hardly change a delay. */
export const setByMs = 50;

/** Notices that the wall clock was set. */
export class ClockWatch {
  readonly #clock: Clock;
  #aheadMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#aheadMs = this.#nowAheadMs;
  }

  /** Whether the wall clock was set since the last `reset`. */
  get isSet(): boolean {
    return Math.abs(this.#nowAheadMs - this.#aheadMs) > setByMs;
  }

  reset(): void {
    this.#aheadMs = this.#nowAheadMs;
  }

  /** Returns true once for each time that the wall clock was set. */
  wasSet(): boolean {
    const { isSet } = this;
    if (isSet) this.reset();
    return isSet;
  }

  get #nowAheadMs(): number {
    return this.#clock.nowMs() - this.#clock.monotonicMs();
  }
}

/** Wall clocks that differ by less, such as those of two replicas, count as equal. */
export const toleranceMs = 2_000;

/** Whether the wall clock shows a time before one that was stored, as after a boot without a battery. */
export function isBehind(clock: Clock, writtenMs: number): boolean {
  return clock.nowMs() < writtenMs - toleranceMs;
}

/** A point in time, past or future, that keeps its distance from now when the wall clock is set. */
export class Moment {
  readonly #clock: Clock;
  readonly #dateMs: number;
  readonly #settingMs: number;
  #monotonicMs: number;
  /** `earliestMs` plus the monotonic time is the earliest that it can be now. */
  #stored: { readonly earliestMs: number; readonly wasBehind: boolean } | undefined;

  /** @param dateMs by the wall clock as it is set now. The default is now. */
  constructor(clock: Clock, dateMs?: number) {
    const nowMs = clock.nowMs();
    this.#clock = clock;
    this.#dateMs = dateMs ?? nowMs;
    this.#settingMs = settingOf(clock);
    this.#monotonicMs = clock.monotonicMs() + (this.#dateMs - nowMs);
  }

  /**
   * Takes a date that another process has written at `writtenMs` or later. Only the wall clock can tell how long ago that
   * was, so the moment follows its corrections: forward if it was behind `writtenMs`, and back to a time that is possible.
   */
  static stored(clock: Clock, dateMs: number, writtenMs = dateMs): Moment {
    const moment = new Moment(clock, dateMs);
    moment.#monotonicMs -= Math.max(0, writtenMs - clock.nowMs());
    const earliestMs = writtenMs - clock.monotonicMs();
    moment.#stored = { earliestMs, wasBehind: isBehind(clock, writtenMs) };
    return moment;
  }

  /** For durations and deadlines. Negative before the moment. */
  get agoMs(): number {
    const monotonicMs = this.#clock.monotonicMs();
    const steadyMs = monotonicMs - this.#monotonicMs;
    const stored = this.#stored;
    if (stored === undefined || isBehind(this.#clock, stored.earliestMs + monotonicMs))
      return steadyMs;
    const byWallMs = this.#clock.nowMs() - this.#dateMs;
    return stored.wasBehind ? byWallMs : Math.min(steadyMs, byWallMs);
  }

  /** How far the wall clock was set since this object was made. */
  get stepMs(): number {
    return asStep(settingOf(this.#clock) - this.#settingMs);
  }

  /** Its date, by the wall clock as it is set now. A stored date stays as it was written. */
  get dateMs(): number {
    return this.#dateMs + (this.#stored === undefined ? this.stepMs : 0);
  }

  /** The date to show for an event. It is in the past even while the wall clock is behind a stored date. */
  get pastMs(): number {
    return Math.min(this.dateMs, this.dueMs);
  }

  /** The date to show for a deadline: what the wall clock reads when `agoMs` is 0. */
  get dueMs(): number {
    return this.#dateMs + asStep(this.#clock.nowMs() - this.agoMs - this.#dateMs);
  }
}

/** Returns a date by the wall clock as it is set now. */
export type Redate = (dateMs: number) => number;

/** Moves the dates between `firstMs` and `lastMs` by `stepMs`, which is only known to the second. */
export function redating(firstMs: number, lastMs: number, stepMs: number): Redate {
  return (ms) => (ms >= firstMs && ms <= lastMs + 1_000 ? ms + stepMs : ms);
}

/** Corrects the dates of this run that are stored, sent, or too many to be a `Moment` each. */
export class ClockSteps {
  readonly #clock: Clock;
  #started: Moment;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#started = new Moment(clock);
  }

  /** Returns the correction once for each step. Ask before noting a new date, which needs none. */
  take(): Redate | undefined {
    const { stepMs, dateMs } = this.#started;
    if (stepMs === 0) return undefined;
    this.#started = new Moment(this.#clock, dateMs);
    return redating(dateMs - stepMs, this.#clock.nowMs() - stepMs, stepMs);
  }
}

/** Changes only when the wall clock is set. */
function settingOf(clock: Clock): number {
  return clock.nowMs() - clock.monotonicMs() - (clock.suspendedMs?.() ?? 0);
}

/** Rounds, so that a date is the same each time that it is read. */
function asStep(ms: number): number {
  return Math.abs(ms) < toleranceMs ? 0 : Math.round(ms / 1_000) * 1_000;
}
