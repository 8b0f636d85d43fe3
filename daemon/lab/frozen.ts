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

const cacheMs = 120_000;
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
  readonly #results = new Map<string, CachedResult>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the kept answer for `key`. If there is none, reads and keeps one. */
  answer(key: string, rev: string, read: () => Found): Found {
    const nowMs = this.#clock.monotonicMs();
    let cached = this.#results.get(key);
    if (cached === undefined || cached.untilMs <= nowMs) {
      cached = { found: read(), untilMs: nowMs + cacheMs, refreshed: false };
      putNewest(this.#results, key, cached, maxResults);
    }
    if (rev !== '' && rev !== cached.found.rev && !cached.refreshed) {
      cached.refreshed = true;
      cached.found = read();
    }
    return rev === cached.found.rev ? { rev, instances: undefined } : cached.found;
  }

  clear(): void {
    this.#results.clear();
  }
}
