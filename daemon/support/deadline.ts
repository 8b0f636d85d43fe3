// Ends a call after a time, or together with what it belongs to. `AbortSignal.any` with `AbortSignal.timeout` would
// do the same, but their timers cannot be released: at a thousand calls a second, ten thousand of them would wait to
// fire.

import { onAbort } from './abort.ts';
import { systemClock, type Clock } from './clock.ts';

export interface Deadline {
  readonly signal: AbortSignal;
  /** Releases the timer and the parent when the call is done. */
  readonly release: () => void;
}

/**
 * Returns a signal that is aborted after `limitMs` with a `TimeoutError`, or with `parent` for its reason.
 * Call `release` when the call is done.
 */
export function deadline(
  limitMs: number,
  parent: AbortSignal | undefined,
  clock: Pick<Clock, 'after'> = systemClock,
): Deadline {
  const controller = new AbortController();
  const follow = (): void => controller.abort(parent?.reason);
  if (parent?.aborted === true) follow();
  const unfollow = onAbort(parent, follow);
  const timer = clock.after(limitMs, () => {
    controller.abort(new DOMException(`no answer within ${limitMs} ms`, 'TimeoutError'));
  });
  return {
    signal: controller.signal,
    release: () => {
      timer.cancel();
      unfollow();
    },
  };
}

/** Deadlines of `sharedDeadlines` that begin within this part of the limit end together. */
const sharedPart = 1 / 30;
/** Adding a listener to a signal takes longer with each one that it has. */
const maxCallsPerSignal = 64;

/**
 * Returns deadlines for very many calls under one limit. Those that begin close to each other share a signal, which
 * costs a call nothing; so they end up to a thirtieth of the limit later than `limitMs`.
 */
export function sharedDeadlines(
  limitMs: number,
  parent: AbortSignal | undefined,
  clock: Pick<Clock, 'after' | 'monotonicMs'> = systemClock,
): () => Deadline {
  const widthMs = limitMs * sharedPart;
  let current: (Deadline & { readonly closesAtMs: number; calls: number }) | undefined;
  return () => {
    const nowMs = clock.monotonicMs();
    if (
      current === undefined ||
      nowMs >= current.closesAtMs ||
      current.calls >= maxCallsPerSignal
    ) {
      const closesAtMs = nowMs + widthMs;
      current = { ...deadline(limitMs + widthMs, parent, clock), closesAtMs, calls: 0 };
    }
    const shared = current;
    shared.calls += 1;
    return {
      signal: shared.signal,
      release: () => {
        shared.calls -= 1;
        if (shared.calls > 0) return;
        shared.release();
        if (current === shared) current = undefined;
      },
    };
  };
}
