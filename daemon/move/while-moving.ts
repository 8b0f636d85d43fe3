// Repeats a check only while a move is known, so that other daemons have no timer for it.

import { every, type Clock, type Timer } from '../support/clock.ts';
import type { SyncEngine } from '../sync/types.ts';

const intervalMs = 5_000;

/** `check` runs once more after the last move has gone. */
export function whileMoving(
  engine: Pick<SyncEngine, 'knowsMove' | 'onChange'>,
  clock: Clock,
  check: () => void,
): Pick<Timer, 'cancel'> {
  let timer: Timer | undefined;
  const follow = (): void => {
    if (timer !== undefined || !engine.knowsMove()) return;
    timer = every(clock, intervalMs, () => {
      check();
      if (engine.knowsMove()) return;
      timer?.cancel();
      timer = undefined;
    });
  };
  const unsubscribe = engine.onChange(follow);
  follow();
  return {
    cancel() {
      unsubscribe();
      timer?.cancel();
    },
  };
}
