// Decides when the next gossip is sent. memberlist gossips at fixed intervals, so even in a quiet
// pool, a change waits for half an interval at each hop (serf.md §7). Here the interval begins with the change, and a quiet pool saves up rounds that may then follow sooner. In the long run there are no
// more rounds than at fixed intervals, and receivers notice no difference.

/**
 * How many rounds may be saved up. A higher value spreads a burst of changes sooner, but in a burst of
 * packets.
 */
const savedRounds = 4;
/**
 * The part of an interval that must pass between two rounds. A higher value collects more changes in a packet, but sends them later.
 */
const spacingShare = 0.1;

export class GossipSchedule {
  readonly #intervalMs: number;
  #lastMs = Number.NEGATIVE_INFINITY;
  /** When the rounds so far would have ended at fixed intervals. */
  #spentUntilMs = Number.NEGATIVE_INFINITY;

  /** @param intervalMs the time for one round */
  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  /** Counts a round that is sent now. */
  spend(nowMs: number): void {
    this.#lastMs = nowMs;
    this.#spentUntilMs = Math.max(this.#spentUntilMs, nowMs) + this.#intervalMs;
  }

  /** Returns the earliest time at which a change may be sent. */
  earliestMs(nowMs: number): number {
    return Math.max(
      nowMs,
      this.#lastMs + spacingShare * this.#intervalMs,
      this.#spentUntilMs - savedRounds * this.#intervalMs,
    );
  }
}
