// The clock of one site: the world's time, with a wall clock of its own, on a machine that can be frozen.

import type { Clock, Timer } from '../../daemon/support/clock.ts';

export class SiteClock implements Clock {
  readonly #world: Clock;
  /** How far the wall clock of this site is ahead. */
  offsetMs = 0;
  /** When the machine was last frozen, and when it woke up or will wake up. */
  frozenMs = Number.NEGATIVE_INFINITY;
  awakeMs = Number.NEGATIVE_INFINITY;
  /** What was due during the freeze. */
  #late: (() => void)[] = [];

  constructor(world: Clock) {
    this.#world = world;
  }

  nowMs(): number {
    return this.#world.nowMs() + this.offsetMs;
  }
  monotonicMs(): number {
    return this.#world.monotonicMs();
  }
  after(delayMs: number, run: () => void): Timer {
    let isCancelled = false;
    const timer = this.#world.after(delayMs, () =>
      this.#whenAwake(() => {
        if (!isCancelled) run();
      }),
    );
    return {
      cancel: () => {
        isCancelled = true;
        timer.cancel();
      },
    };
  }

  get isFrozen(): boolean {
    return this.monotonicMs() < this.awakeMs;
  }
  /** Like kill -STOP: timers that are due meanwhile fire at the end, in their order. */
  freeze(forMs: number): void {
    if (!this.isFrozen) this.frozenMs = this.monotonicMs();
    this.awakeMs = Math.max(this.awakeMs, this.monotonicMs() + forMs);
    this.#world.after(forMs, () => this.#wake());
  }

  /** Ends a freeze early. */
  thaw(): void {
    this.awakeMs = Math.min(this.awakeMs, this.monotonicMs());
    this.#wake();
  }

  #whenAwake(run: () => void): void {
    if (this.isFrozen) this.#late.push(run);
    else run();
  }
  #wake(): void {
    if (this.isFrozen) return;
    for (const run of this.#late.splice(0)) this.#world.after(0, run);
  }
}
