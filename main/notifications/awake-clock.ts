// The time that the machine has been awake. `performance.now()` goes on during sleep on macOS and Windows, and not every
// kind of sleep is announced.

/** The clock must be read this often while its time matters. */
export const readIntervalMs = 5_000;
/** A longer gap between two readings was sleep. */
const maxGapMs = 3 * readIntervalMs;

export function createAwakeClock(nowMs = (): number => performance.now()): () => number {
  let lastMs = nowMs();
  let awakeMs = 0;
  return () => {
    const gapMs = nowMs() - lastMs;
    lastMs += gapMs;
    if (gapMs <= maxGapMs) awakeMs += gapMs;
    return awakeMs;
  };
}
