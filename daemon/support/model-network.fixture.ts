// Calls over a network that is slow, cut, or loses answers: a request may be carried out although its
// caller gets no answer. The caller's deadline runs on its own clock.

import type { Random } from './random.ts';
import type { VirtualClock } from './virtual-clock.fixture.ts';
import type { ModelProcess } from './model-process.fixture.ts';

/** The connection from one process to one server. */
export interface Link {
  isCut: boolean;
  /** The longest delay in one direction. */
  travelMs: number;
}

export interface CallParts {
  readonly clock: VirtualClock;
  readonly random: Random;
  readonly process: ModelProcess;
  readonly link: Link;
  /** Returns how long the server itself takes; `undefined` if it does not answer now. */
  readonly serverMs: () => number | undefined;
  readonly deadlineMs: number;
}

/** Runs `apply` on the server. Rejects with its error, or at the deadline. */
export function call<T>(parts: CallParts, apply: () => T): Promise<T> {
  const { clock, random, process, link, serverMs, deadlineMs } = parts;
  const travel = (): number => 1 + random.next() * (link.travelMs - 1);
  return new Promise<T>((resolve, reject) => {
    const timer = process.after(deadlineMs, () => reject(new Error('deadline exceeded')));
    const answer = (settle: () => void): void => {
      clock.after(travel(), () => {
        if (link.isCut) return;
        process.hear(() => {
          timer.cancel();
          settle();
        });
      });
    };
    // Once sent, it arrives even if the process ends meanwhile.
    clock.after(travel(), () => {
      const tookMs = serverMs();
      if (link.isCut || tookMs === undefined) return;
      // Part of the time passes before it is carried out, the rest before the answer.
      const beforeMs = tookMs * random.next();
      clock.after(beforeMs, () => {
        const thenMs = tookMs - beforeMs;
        try {
          const value = apply();
          clock.after(thenMs, () => answer(() => resolve(value)));
        } catch (error) {
          const thrown = error instanceof Error ? error : new Error(String(error));
          clock.after(thenMs, () => answer(() => reject(thrown)));
        }
      });
    });
  });
}
