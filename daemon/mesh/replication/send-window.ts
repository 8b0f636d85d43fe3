// Keeps track of the frames on their way to the importer: their numbers, their share of its window,
// and the position that the importer reaches with them.

interface InFlightFrame {
  readonly sequence: number;
  readonly bytes: number;
  /** The importer's revision after this frame. `undefined` within a snapshot or bucket. */
  readonly revision: number | undefined;
}

export class SendWindow {
  #limitBytes = 0;
  #sequence = 0;
  #inFlight: InFlightFrame[] = [];
  #bytes = 0;

  /** Bytes that were sent but not acknowledged. */
  get bytes(): number {
    return this.#bytes;
  }
  /** The number of the last frame that was sent. 0 if there is none. */
  get sequence(): number {
    return this.#sequence;
  }
  /** Whether another frame may be sent, whatever its size. */
  get isOpen(): boolean {
    return this.#bytes < this.#limitBytes;
  }

  /**
   * Sets how many bytes the importer accepts without acknowledgement. Before that, nothing may be
   * sent.
   */
  open(limitBytes: number): void {
    this.#limitBytes = limitBytes;
  }

  /** Adds a frame. Returns its number. */
  sent(bytes: number, revision: number | undefined): number {
    const sequence = ++this.#sequence;
    this.#inFlight.push({ sequence, bytes, revision });
    this.#bytes += bytes;
    return sequence;
  }

  /**
   * Removes the frames up to `sequence`, which have arrived. Returns the last revision among them.
   */
  acknowledged(sequence: number): number | undefined {
    const kept = this.#inFlight.findIndex((flight) => flight.sequence > sequence);
    const done = this.#inFlight.splice(0, kept === -1 ? this.#inFlight.length : kept);
    for (const { bytes } of done) this.#bytes -= bytes;
    return done.findLast(({ revision }) => revision !== undefined)?.revision;
  }

  /** Removes all frames at the end of the stream. */
  clear(): void {
    this.#inFlight = [];
    this.#bytes = 0;
  }
}
