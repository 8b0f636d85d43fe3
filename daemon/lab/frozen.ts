// Simulates reads with `enable_cache=0`: a real server then repeats each answer for two minutes, even if
// the data has changed. This includes "not modified" and "does not exist" (servicecenter.md §12).

import type { Clock } from '../support/clock.ts';
import { boundedMap } from '../support/expiring-map.ts';
import type { Instance } from './content.ts';

/** The result of a find. */
export interface Found {
  readonly rev: string;
  /** Undefined if the client already has this revision ("not modified"). */
  readonly instances: readonly Instance[] | undefined;
}

const cacheMs = 120_000;
/** Limits the memory of the cache. */
const maxResults = 100_000;

interface CachedResult {
  found: Found;
  readonly untilMs: number;
  /** Whether a request with another revision has already made it read the data again. */
  refreshed: boolean;
}

export class Frozen {
  readonly #clock: Clock;
  readonly #results = boundedMap<string, CachedResult>(maxResults);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the cached result for `key`. If there is none, reads and caches one. */
  answer(key: string, rev: string, read: () => Found): Found {
    const nowMs = this.#clock.monotonicMs();
    let cached = this.#results.get(key);
    if (cached === undefined || cached.untilMs <= nowMs) {
      cached = { found: read(), untilMs: nowMs + cacheMs, refreshed: false };
      this.#results.set(key, cached);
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
