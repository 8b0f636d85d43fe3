// Waits longer after each failure, with jitter so that many clients do not return at once.

import type { Random } from './random.ts';

export interface BackoffOptions {
  /** The first wait, milliseconds. */
  readonly initialMs: number;
  /** The longest wait. */
  readonly maxMs: number;
  /** The factor between two waits. */
  readonly factor: number;
}

export interface Backoff {
  /** The next wait in milliseconds, ±20 %. */
  nextMs(): number;
  /** Starts again with the first wait. Call it after a success. */
  reset(): void;
}

/** Returns exponential waits with ±20 % jitter. */
export function backoff(options: BackoffOptions, random: Random): Backoff {
  let currentMs = options.initialMs;
  return {
    nextMs() {
      const waitMs = currentMs * (0.8 + 0.4 * random.next());
      currentMs = Math.min(options.maxMs, currentMs * options.factor);
      return waitMs;
    },
    reset() {
      currentMs = options.initialMs;
    },
  };
}
