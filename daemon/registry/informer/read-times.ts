// When each group was last known to match the cache. A poll confirms all groups at once, so an idle poll costs nothing
// per group.

import type { Group } from './source.ts';

export class ReadTimes {
  /** When the last successful poll began. */
  #polledMs = -Infinity;
  /** The groups that were read since that poll, or that it left out. */
  #exceptions = new Map<Group, number>();

  get polledMs(): number {
    return this.#polledMs;
  }

  of(group: Group): number {
    return this.#exceptions.get(group) ?? this.#polledMs;
  }

  read(group: Group, requestedMs: number): void {
    this.#exceptions.set(group, Math.max(requestedMs, this.of(group)));
  }

  polled(beganMs: number, leftOut: Iterable<Group>): void {
    const exceptions = new Map<Group, number>();
    for (const group of leftOut) exceptions.set(group, this.of(group));
    for (const [group, readMs] of this.#exceptions) {
      if (readMs > beganMs) exceptions.set(group, readMs);
    }
    this.#exceptions = exceptions;
    this.#polledMs = beganMs;
  }
}
