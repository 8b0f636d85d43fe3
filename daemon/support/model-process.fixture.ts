// One process of the model. It has its own clock, can be paused together with all incoming messages, and
// can be killed. After a pause, messages are handled before timers, as in Node.

import type { Clock, Timer } from './clock.ts';

export class ModelProcess implements Clock {
  isPaused = false;
  isDead = false;
  /** The error of its wall clock. */
  wallOffsetMs = 0;
  readonly #clock: Clock;
  #arrivals: (() => void)[] = [];
  #due: (() => void)[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get runs(): boolean {
    return !this.isDead && !this.isPaused;
  }

  nowMs(): number {
    return this.#clock.nowMs() + this.wallOffsetMs;
  }
  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }
  after(delayMs: number, run: () => void): Timer {
    let cancelled = false;
    const fire = (): void => {
      if (this.isDead || cancelled) return;
      if (this.isPaused) this.#due.push(fire);
      else run();
    };
    this.#clock.after(delayMs, fire);
    return { cancel: () => void (cancelled = true) };
  }

  /** Handles something that arrives from outside. */
  hear(run: () => void): void {
    if (this.isDead) return;
    if (this.isPaused) this.#arrivals.push(run);
    else run();
  }

  /** SIGSTOP. */
  pause(): void {
    this.isPaused = true;
  }

  /** SIGCONT. */
  resume(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    const waiting = [...this.#arrivals.splice(0), ...this.#due.splice(0)];
    for (const run of waiting) this.#clock.after(0, () => this.hear(run));
  }

  /** SIGKILL. */
  kill(): void {
    this.isDead = true;
    this.#arrivals = [];
    this.#due = [];
  }
}
