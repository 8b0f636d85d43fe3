// Timers that decide about other members only after all received input was handled (serf.md §10,
// trap 6). If this process stalls, timers fire before the sockets are read, where the ack or the
// refutation may already be waiting. After a long stall, the timers wait even longer.

import type { Clock, Timer } from '../../../support/clock.ts';

/** A timer that is this late means that this process stalled, and was not just busy. */
const stallMs = 250;

export interface StallAwareTimerOptions {
  readonly clock: Clock;
  /** Calls `run` after the input that is waiting (`Transport.defer`). */
  readonly defer: (run: () => void) => void;
  /** Called for each stall. */
  readonly stalled: (lateMs: number) => void;
  /** How much longer to wait for answers after a stall. */
  readonly graceMs: number;
}

export type StallAwareTimer = Timer;

/** Calls `run` once after `delayMs` and after all input that had arrived by then. */
export function stallAwareTimer(
  options: StallAwareTimerOptions,
  delayMs: number,
  run: () => void,
): StallAwareTimer {
  const { clock, defer, stalled, graceMs } = options;
  let cancelled = false;
  let timer: Timer;
  const arm = (waitMs: number): Timer => {
    const dueMs = clock.monotonicMs() + waitMs;
    return clock.after(waitMs, () => {
      const lateMs = clock.monotonicMs() - dueMs;
      if (lateMs > stallMs) {
        stalled(lateMs);
        timer = arm(graceMs);
        return;
      }
      defer(() => {
        if (!cancelled) run();
      });
    });
  };
  timer = arm(delayMs);
  return {
    cancel() {
      cancelled = true;
      timer.cancel();
    },
  };
}
