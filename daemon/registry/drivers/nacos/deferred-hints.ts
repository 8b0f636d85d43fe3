// Services that have to be read again, but not at once. One request reads many, so they wait for each other, and go with
// any read that comes sooner.

import type { Clock, Timer } from '../../../support/clock.ts';
import type { Group } from '../../assemble.ts';

export class DeferredHints {
  readonly #clock: Clock;
  readonly #hint: (group: Group) => void;
  readonly #groups = new Set<Group>();
  #timer: Timer | undefined;
  #dueMs = Infinity;

  constructor(clock: Clock, hint: (group: Group) => void) {
    this.#clock = clock;
    this.#hint = hint;
  }

  add(group: Group, withinMs: number): void {
    this.#groups.add(group);
    const dueMs = this.#clock.monotonicMs() + withinMs;
    if (dueMs >= this.#dueMs) return;
    this.#timer?.cancel();
    this.#dueMs = dueMs;
    this.#timer = this.#clock.after(withinMs, () => {
      for (const each of this.take()) this.#hint(each);
    });
  }

  /** Returns the groups that wait, and forgets them. */
  take(): readonly Group[] {
    const groups = [...this.#groups];
    this.#groups.clear();
    this.#timer?.cancel();
    this.#dueMs = Infinity;
    return groups;
  }
}
