// Repeats a call to etcd until it is answered. While etcd's members elect a leader, etcd refuses
// calls, and some calls from just before are never answered. So the next call does not wait for the
// answer to the last one.

import { sleep, type Clock } from '../../support/clock.ts';

const retryMs = 50;
/** How long to wait for an answer before the call is repeated. */
const hedgeAfterMs = 250;

/**
 * Returns the first answer to `call`, which may be made several times, or `undefined` if there is
 * none within `timeoutMs`.
 */
export async function retryHedged<T>(
  clock: Clock,
  call: () => Promise<T>,
  timeoutMs: number,
): Promise<T | undefined> {
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  let answer: { readonly value: T } | undefined;
  for (;;) {
    const attempt = call().then(
      (value) => void (answer ??= { value }),
      () => sleep(clock, retryMs),
    );
    await Promise.race([attempt, sleep(clock, hedgeAfterMs)]);
    if (answer === undefined && clock.monotonicMs() >= deadlineMs) await attempt;
    if (answer !== undefined || clock.monotonicMs() >= deadlineMs) return answer?.value;
  }
}
