// Repeats a call to etcd until it is answered. While etcd's members elect a leader, etcd refuses
// calls, and some calls from just before are never answered. So the next call does not wait for the
// answer to the last one.

import { sleep, type Clock } from '../../support/clock.ts';

const againMs = 50;
/** How long to wait for an answer before the call is repeated. */
const impatienceMs = 250;

/**
 * Returns the first answer to `call`, which may be made several times, or `undefined` if there is
 * none within `forMs`.
 */
export async function retryHedged<T>(
  clock: Clock,
  call: () => Promise<T>,
  forMs: number,
): Promise<T | undefined> {
  const untilMs = clock.monotonicMs() + forMs;
  let answer: { readonly value: T } | undefined;
  for (;;) {
    const asked = call().then(
      (value) => void (answer ??= { value }),
      () => sleep(clock, againMs),
    );
    await Promise.race([asked, sleep(clock, impatienceMs)]);
    if (answer === undefined && clock.monotonicMs() >= untilMs) await asked;
    if (answer !== undefined || clock.monotonicMs() >= untilMs) return answer?.value;
  }
}
