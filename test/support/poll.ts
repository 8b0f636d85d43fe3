import { setTimeout as wait } from 'node:timers/promises';
import { systemClock, type Clock } from '../../daemon/support/clock.ts';
import type { TestClock } from './clock/shared-clock.ts';

/**
 * Calls `look` until it returns something other than `undefined`. Rejects with the last error after `limitMs` by
 * `clock`.
 */
export async function poll<T>(
  look: () => T | undefined | Promise<T | undefined>,
  limitMs: number,
  everyMs = 50,
  clock: Clock = systemClock,
): Promise<T> {
  const end = clock.monotonicMs() + limitMs;
  let last: unknown;
  for (;;) {
    try {
      const found = await look();
      if (found !== undefined) return found;
      last = undefined;
    } catch (error) {
      last = error;
    }
    if (clock.monotonicMs() > end) {
      throw new Error(`still waiting after ${limitMs} ms`, { cause: last });
    }
    await new Promise((resolve) => setTimeout(resolve, everyMs));
  }
}

/** What has not happened after this long probably waits for a timer. */
const fastForwardAfterMs = 1_000;

/** Polls four times a second. The clock is fast for at most half of `limitMs`; the rest is left to a busy machine. */
export async function pollFastForwarding<T>(
  look: () => T | undefined | Promise<T | undefined>,
  limitMs: number,
  clock: TestClock,
): Promise<T> {
  const found = poll(look, limitMs, 250, clock);
  await Promise.race([found, wait(fastForwardAfterMs)]);
  return clock.fastForward(found, limitMs / 2);
}
