// Time as a parameter: the real clock, or a virtual one in tests and simulations.

export interface Timer {
  cancel(): void;
}

export interface Clock {
  /** Wall clock, milliseconds since 1970. May jump. */
  nowMs(): number;
  /** Milliseconds that never jump, for measurements and deadlines. */
  monotonicMs(): number;
  /** Calls `run` once after `delayMs`. Never keeps the process alive by itself. */
  after(delayMs: number, run: () => void): Timer;
  /** The URL of a module that exports this clock as `clock`. Without it, worker threads use the system's. */
  readonly module?: string | undefined;
}

export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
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
    const onAbort = (): void => {
      timer.cancel();
      reject(signal?.reason as Error);
    };
    const timer = clock.after(delayMs, () => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    });
    signal?.addEventListener('abort', onAbort, { once: true });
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
