// Decides when each Service is reconciled, by its key.

import type { Clock, Timer } from '../../../../support/clock.ts';
import { boundedMap } from '../../../../support/expiring-map.ts';

/** Changes within this time are written together. */
const debounceMs = 200;
/** With thousands of copies an update takes long, so the pause after it is this many times as long. */
const pauseFactor = 10;
const maxCostMs = 1_000;

export class ServiceSchedule {
  readonly #clock: Clock;
  readonly #run: (key: string) => Promise<void>;
  readonly #scheduled = new Map<string, { readonly timer: Timer; readonly dueMs: number }>();
  readonly #lastCostMs = boundedMap<string, number>(1_000);

  /** `run` must not reject. */
  constructor(clock: Clock, run: (key: string) => Promise<void>) {
    this.#clock = clock;
    this.#run = run;
  }

  /** Does nothing if the key is due earlier already. */
  add(key: string, minDelayMs = debounceMs): void {
    const delayMs = Math.max(minDelayMs, pauseFactor * (this.#lastCostMs.get(key) ?? 0));
    const dueMs = this.#clock.monotonicMs() + delayMs;
    const scheduled = this.#scheduled.get(key);
    if (scheduled !== undefined && scheduled.dueMs <= dueMs) return;
    scheduled?.timer.cancel();
    const timer = this.#clock.after(delayMs, () => void this.#start(key));
    this.#scheduled.set(key, { timer, dueMs });
  }

  stop(): void {
    for (const { timer } of this.#scheduled.values()) timer.cancel();
  }

  async #start(key: string): Promise<void> {
    this.#scheduled.delete(key);
    const beganMs = this.#clock.monotonicMs();
    await this.#run(key);
    const tookMs = this.#clock.monotonicMs() - beganMs;
    // With few copies, this is only the time that calls had to wait.
    if (tookMs > debounceMs) this.#lastCostMs.set(key, Math.min(tookMs, maxCostMs));
    else this.#lastCostMs.delete(key);
  }
}
