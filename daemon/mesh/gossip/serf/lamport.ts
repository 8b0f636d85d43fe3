// Lamport's logical clock, which orders the events of a pool without a common time (serf.md §8
// "Lamport clocks").

/**
 * How far one message may move a clock. At a thousand events per second, a pool needs fifty days
 * for this many. A member that was away for longer reaches the new time in several steps. With a
 * higher value, a forged message could use up more of the 2^53 numbers.
 */
const maxJump = 2 ** 32;

/** A counter that only grows, and follows the counters of the other members. */
export class LamportClock {
  /** Called whenever the time has grown. */
  onAdvance: (() => void) | undefined;
  #time = 1;

  /** The time for the next event. */
  get time(): number {
    return this.#time;
  }

  /** Adds one and returns the new time. */
  increment(): number {
    this.#time += 1;
    this.onAdvance?.();
    return this.#time;
  }

  /**
   * Returns whether `time` is plausible. A packet with 2^64 - 1 must not spoil the clock (§10.7).
   */
  accepts(time: number): boolean {
    return time <= this.#time + maxJump;
  }

  /**
   * Moves past the time of another member. Returns false and does nothing if that would be a jump
   * of more than 2^32.
   */
  witness(time: number): boolean {
    if (!this.accepts(time)) return false;
    if (time < this.#time) return true;
    this.#time = time + 1;
    this.onAdvance?.();
    return true;
  }
}
