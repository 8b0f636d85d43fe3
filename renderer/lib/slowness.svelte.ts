// Notices that the daemon is slow: a request that is usually answered at once is still waiting.

import { routes } from '../../proto/control/requests.ts';
import { takesLong } from '../../proto/control/timeouts.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';

const lateAfterMs = 3_000;
/** Bridges the time until the next reload is late, so that the notice does not come and go. */
const noticeLingersMs = 5_000;

type Call = (request: unknown) => Promise<unknown>;

class Slowness {
  /** Whether to tell the person. */
  isSlow = $state(false);
  #late = 0;
  #recovery: ReturnType<typeof setTimeout> | undefined;

  /** Whether a late request is waiting now. */
  get isWaiting(): boolean {
    return this.#late > 0;
  }

  /** Returns the same client, with its requests timed. */
  watch(daemon: DaemonClient): DaemonClient {
    const timed = routes
      .filter(({ method, isStream }) => !isStream && !takesLong(method))
      .map(({ name }): [string, Call] => {
        const call = daemon[name as keyof DaemonClient] as Call;
        return [name, (request) => this.#time(call(request))];
      });
    return { ...daemon, ...Object.fromEntries(timed) };
  }

  #time(answer: Promise<unknown>): Promise<unknown> {
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      this.#late += 1;
      this.isSlow = true;
      clearTimeout(this.#recovery);
    }, lateAfterMs);
    return answer.finally(() => {
      clearTimeout(timer);
      if (!isLate || --this.#late > 0) return;
      this.#recovery = setTimeout(() => (this.isSlow = false), noticeLingersMs);
    });
  }
}

export const slowness = new Slowness();
