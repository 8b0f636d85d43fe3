// Keeps the newest join or leave intent of each unknown member for a while, because it may arrive
// before the member itself (serf.md §8).

import type { Clock } from '../../../support/clock.ts';
import { boundedMap } from '../../../support/expiring-map.ts';

export type IntentKind = 'join' | 'leave';

export interface Intent {
  readonly kind: IntentKind;
  readonly lTime: number;
  readonly atMs: number;
}

const recentIntentTimeoutMs = 5 * 60_000;
/** Without this limit, forged names could fill the memory. The oldest intents are dropped first. */
const maxIntents = 4096;

export class RecentIntents {
  readonly #clock: Clock;
  readonly #intents = boundedMap<string, Intent>(maxIntents);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#intents.size;
  }

  /** Keeps an intent. Returns false if there is already an equal or newer one for this member. */
  upsert(node: string, kind: IntentKind, lTime: number): boolean {
    const known = this.#intents.peek(node);
    if (known !== undefined && known.lTime >= lTime) return false;
    this.#intents.set(node, { kind, lTime, atMs: this.#clock.monotonicMs() });
    return true;
  }

  get(node: string): Intent | undefined {
    return this.#intents.peek(node);
  }

  /** Removes intents that have waited too long. */
  reap(): void {
    const limitMs = this.#clock.monotonicMs() - recentIntentTimeoutMs;
    for (const [node, intent] of [...this.#intents]) {
      if (intent.atMs < limitMs) this.#intents.delete(node);
    }
  }
}
