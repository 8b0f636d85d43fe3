// Counts connections and bytes by site.

import type { CallFailureCode, CallResult, CallTraffic } from '../../model/calls.ts';

export class Counter implements CallTraffic {
  readonly site: string;
  readonly direction: CallTraffic['direction'];
  readonly results: Partial<Record<CallResult, number>> = {};
  open = 0;
  sentBytes = 0;
  receivedBytes = 0;
  connectMs = 0;
  failing: CallTraffic['failing'];

  constructor(site: string, direction: CallTraffic['direction']) {
    this.site = site;
    this.direction = direction;
  }

  /** `startMs` is from `performance.now()`. */
  record(result: CallResult, startMs: number): void {
    this.results[result] = (this.results[result] ?? 0) + 1;
    if (result === 'connected') {
      this.connectMs += performance.now() - startMs;
      this.failing = undefined;
    } else this.noteFailure(result);
  }

  noteFailure(code: CallFailureCode): void {
    this.failing = { count: (this.failing?.count ?? 0) + 1, atMs: Date.now(), code };
  }
}

export class Traffic {
  readonly #counters = new Map<string, Counter>();

  of(site: string, direction: CallTraffic['direction']): Counter {
    const key = `${direction} ${site}`;
    let counter = this.#counters.get(key);
    if (counter === undefined) this.#counters.set(key, (counter = new Counter(site, direction)));
    return counter;
  }

  /** Returns a copy that includes the connections which an earlier gateway still has open. */
  snapshot(earlier: readonly CallTraffic[]): readonly CallTraffic[] {
    const more = new Map(
      earlier.map(({ site, direction, open }) => [this.of(site, direction), open]),
    );
    return Array.from(this.#counters.values(), (counter) =>
      Object.assign(structuredClone(counter), { open: counter.open + (more.get(counter) ?? 0) }),
    );
  }
}
