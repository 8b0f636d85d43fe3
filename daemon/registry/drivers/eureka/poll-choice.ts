// Chooses what a poll reads. A delta repeats all changes of three minutes, so under churn the whole list is much shorter,
// and can be read more often. But only a delta shows that an instance has deregistered.

/** A shorter delta can be read often enough. */
const minLongDelta = 1_000;
/** If the list falls below this part of its highest size, removals without a delta could soon look like a loss. */
const minSizeShare = 0.75;
/** Longer than the time over which the informer adds up a loss. */
const doubtMs = 15_000;
/** A silence makes owners be waited for if it took a third of their lease. Usual leases are between these two. */
const leasesMs = { shortest: 30_000, longest: 600_000 };

export class PollChoice {
  /** The number of entries in the last delta. */
  deltaSize = 0;
  #highestSize = 0;
  #doubtEndMs = -Infinity;
  #askedMs = Infinity;

  /** Makes polls read deltas for some time, because removals need their proof at once. */
  doubt(fromMs: number): void {
    this.#doubtEndMs = Math.max(this.#doubtEndMs, fromMs + doubtMs);
    this.#highestSize = 0;
  }

  /** Notes the size of the list, and returns whether it serves instead of a delta. */
  takesList(size: number, nowMs: number): boolean {
    const leaseMs = Math.min(3 * (nowMs - this.#askedMs), leasesMs.longest);
    this.#askedMs = nowMs;
    if (leaseMs >= leasesMs.shortest) this.doubt(nowMs + leaseMs);
    if (size < this.#highestSize * minSizeShare) this.doubt(nowMs);
    this.#highestSize = Math.max(this.#highestSize, size);
    return nowMs >= this.#doubtEndMs && this.deltaSize > Math.max(minLongDelta, 2 * size);
  }
}
