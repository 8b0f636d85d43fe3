// Estimates when the registry received a change that a reading has just shown, for drivers that cannot tell. The same
// readings also show our own writes, and from these we know how long it takes to notice something.

import type { Span } from '../../registry/driver.ts';
import type { Clock } from '../../support/clock.ts';

/** Few enough to follow a registry whose speed changes. */
const maxSamples = 64;
/** Fewer samples do not show how much they vary. */
const minSamples = 3;
/** Older samples may no longer be typical. */
const validMs = 3_600_000;
/** Share of outliers to ignore at each end. */
const trimmedShare = 0.05;

export class DetectionLag {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  #samples: { readonly lagMs: number; readonly atMs: number }[] = [];

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** Notes how long after our write a reading has shown it. */
  add(lagMs: number): void {
    this.#samples.push({ lagMs, atMs: this.#clock.monotonicMs() });
    if (this.#samples.length > maxSamples) this.#samples.shift();
  }

  /** Returns the time span in which the registry received a change seen at `seenAtMs`; `undefined` if unknown. */
  since(seenAtMs: number): Span | undefined {
    const fromMs = this.#clock.monotonicMs() - validMs;
    const lags = this.#samples
      .filter(({ atMs }) => atMs > fromMs)
      .map(({ lagMs }) => lagMs)
      .sort((left, right) => left - right);
    if (lags.length < minSamples) return undefined;
    const trimmed = Math.floor(lags.length * trimmedShare);
    const longestMs = lags.at(-1 - trimmed) ?? 0;
    return { fromMs: seenAtMs - longestMs, toMs: seenAtMs - (lags[trimmed] ?? 0) };
  }
}
