// Pings that wait for an answer, by sequence number (serf.md §4).

export interface AckHandler {
  readonly ack: (payload: Uint8Array) => void;
  readonly nack?: () => void;
}

export class AckTable {
  readonly #handlers = new Map<number, AckHandler>();
  #seqNo = 0;

  /** Returns the next sequence number: 32 bits, beginning with 1. */
  nextSeqNo(): number {
    this.#seqNo = (this.#seqNo + 1) >>> 0;
    return this.#seqNo;
  }

  get waiting(): number {
    return this.#handlers.size;
  }

  expect(seqNo: number, handler: AckHandler): void {
    this.#handlers.set(seqNo, handler);
  }

  forget(seqNo: number): void {
    this.#handlers.delete(seqNo);
  }

  /**
   * Handles an ack. Only the first one for a sequence number counts. Returns false if no ping waits
   * for it.
   */
  acked(seqNo: number, payload: Uint8Array): boolean {
    const handler = this.#handlers.get(seqNo);
    this.#handlers.delete(seqNo);
    handler?.ack(payload);
    return handler !== undefined;
  }

  nacked(seqNo: number): boolean {
    const handler = this.#handlers.get(seqNo);
    handler?.nack?.();
    return handler !== undefined;
  }
}
