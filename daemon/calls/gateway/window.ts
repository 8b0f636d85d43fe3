// Sizes the receive window of a session. One that is too small leaves a long link half empty. One that is too large
// fills the queue of its router, where small calls and the synchronisation then wait.

const [minBytes, firstBytes, maxBytes] = [256 * 2 ** 10, 512 * 2 ** 10, 16 * 2 ** 20];
/** HTTP/2 renews a window when half of it is used, so it needs twice the bandwidth-delay product, and more to grow. */
const gain = 3;
/** Shorter samples would measure bursts. */
const sampleRoundTrips = 2;
/** On a short link, the pauses of both processes count more than the distance. */
const minRoundTripMs = 5;

export class ReceiveWindow {
  bytes = firstBytes;
  #lowestRoundTripMs = Infinity;
  #sample = { bytes: 0, startMs: 0 };

  measured(roundTripMs: number): void {
    this.#lowestRoundTripMs = Math.min(
      this.#lowestRoundTripMs,
      Math.max(minRoundTripMs, roundTripMs),
    );
  }

  /** Returns whether `bytes` has changed. */
  received(bytes: number, nowMs: number): boolean {
    const before = this.bytes;
    const sampled = (this.#sample.bytes += bytes);
    const roundTrips = (nowMs - this.#sample.startMs) / this.#lowestRoundTripMs;
    if (sampled < before || roundTrips < sampleRoundTrips) return false;
    this.#sample = { bytes: 0, startMs: nowMs };
    // It shrinks slowly, because a low rate may only mean that there was nothing to send.
    this.bytes = Math.round(
      Math.min(maxBytes, Math.max(minBytes, before * 0.8, (gain * sampled) / roundTrips)),
    );
    return this.bytes !== before;
  }
}
