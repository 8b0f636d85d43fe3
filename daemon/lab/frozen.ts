// Simulates reads with `enable_cache=0`: a real server then repeats each answer for two minutes, even if
// the data has changed. This includes "not modified" and "does not exist" (servicecenter.md §12).

import type { Clock } from '../support/clock.ts';
import { putNewest } from '../support/newest.ts';
import type { Instance } from './content.ts';

/** The result of a find. */
export interface Found {
  readonly rev: string;
  /** Undefined if the client already has this revision ("not modified"). */
  readonly instances: readonly Instance[] | undefined;
}

const keepMs = 120_000;
/** Maximum number of kept answers. Then the oldest is dropped. Limits memory. */
const maxResults = 100_000;

interface CachedResult {
  found: Found;
  readonly untilMs: number;
  /** Whether a request with another revision has already made it read the data again. */
  refreshed: boolean;
}

export class Frozen {
  readonly #clock: Clock;
  readonly #answers = new Map<string, CachedResult>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the kept answer for `key`. If there is none, reads and keeps one. */
  answer(key: string, rev: string, read: () => Found): Found {
    const nowMs = this.#clock.monotonicMs();
    let kept = this.#answers.get(key);
    if (kept === undefined || kept.untilMs <= nowMs) {
      kept = { found: read(), untilMs: nowMs + keepMs, refreshed: false };
      putNewest(this.#answers, key, kept, maxResults);
    }
    if (rev !== '' && rev !== kept.found.rev && !kept.refreshed) {
      kept.refreshed = true;
      kept.found = read();
    }
    return rev === kept.found.rev ? { rev, instances: undefined } : kept.found;
  }

  clear(): void {
    this.#answers.clear();
  }
}
