// Calculates round trip and clock offset from echoes. The shortest recent round trip had the least
// queueing, so its offset is the most exact.

interface Sample {
  readonly roundTripMs: number;
  readonly offsetMs: number;
}

/** Number of echoes that are kept: those of 16 seconds, or of up to three minutes in a large pool. */
export const usualSamples = 16;
/** The same on a quiet stream, whose echoes are up to an hour apart. */
export const quietSamples = 4;
/** Clocks drift, so a smaller gap between two intervals does not mean that a clock was set. */
const driftMs = 2;

export class ClockFilter {
  maxSamples = usualSamples;
  #samples: Sample[] = [];

  /**
   * Adds an echo. `sentMs` and `receivedMs` are the times of the heartbeat and its echo by our
   * clock, and `peerMs` is the time in between by the peer's. `roundTripMs` is monotonic.
   */
  add(sentMs: number, peerMs: number, receivedMs: number, roundTripMs: number): void {
    const sample = { roundTripMs, offsetMs: (sentMs + receivedMs) / 2 - peerMs };
    const best = this.best;
    // Each sample limits the true offset to ± half its round trip. If two of these intervals do not
    // overlap, a clock was changed, and earlier samples are useless.
    const apartMs = best === undefined ? 0 : Math.abs(sample.offsetMs - best.offsetMs);
    const allowedMs = (roundTripMs + (best?.roundTripMs ?? 0)) / 2 + driftMs;
    if (apartMs > allowedMs) this.#samples = [];
    this.#samples = [...this.#samples, sample].slice(-this.maxSamples);
  }

  /**
   * The best sample. `offsetMs` is our clock minus the peer's. `undefined` before the first echo.
   */
  get best(): Sample | undefined {
    let best: Sample | undefined;
    for (const sample of this.#samples) {
      if (best === undefined || sample.roundTripMs <= best.roundTripMs) best = sample;
    }
    return best;
  }
}
