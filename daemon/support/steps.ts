// Long computations that can be interrupted.

import { setImmediate } from 'node:timers/promises';

/** A computation that yields wherever other work may run, and returns its result. */
export type Steps<Result> = Generator<undefined, Result, void>;

/** Runs all steps at once. */
export function finish<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** For loops over cheap items, which would spend more time on yielding than on their work. */
export function isStepEnd(count: number): boolean {
  return count % 512 === 0;
}

/** Lets the sockets be served. After a request has been read, the first `setImmediate` comes before they are. */
export async function pause(): Promise<void> {
  await setImmediate();
  await setImmediate();
}
