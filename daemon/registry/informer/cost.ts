// What repeated work costs, for pauses that are a multiple of it.

/**
 * The duration of the quicker of the last two runs. One slow run says little: the server may have been frozen, or the
 * network cut. Multiplied into a pause, it would delay changes long after the registry is well again.
 */
export class Cost {
  #lastMs = 0;
  #ms = 0;

  /** 0 until there were two runs. */
  get ms(): number {
    return this.#ms;
  }

  note(tookMs: number): void {
    this.#ms = Math.min(this.#lastMs, tookMs);
    this.#lastMs = tookMs;
  }
}
