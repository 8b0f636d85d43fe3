// The writes that etcd does not have yet: only the last one of each key. They are handed out in batches, one per
// transaction, and concurrent transactions never write the same key.

/** etcd allows 128 writes and 128 guards in a transaction, and one value may need two writes. */
export const batchSize = 64;
/** etcd syncs concurrent transactions to its disk together, which speeds up a large import. */
export const batchesAtOnce = 4;

/** A batch is closed after passing over this many writes that wait for a running transaction. */
const maxPassedOver = batchesAtOnce * batchSize;

/** Without a value, the key is deleted. */
export interface Write<V> {
  readonly key: string;
  readonly value: V | undefined;
}

export interface PendingWrite<V> extends Write<V> {
  /** Writes with the same lock are sent in order, and never in concurrent transactions. */
  readonly lock: string;
  /** The value that etcd had, as far as the writer knew. */
  readonly seen: V | undefined;
  isSent: boolean;
}

export class PendingWrites<V> {
  readonly #writes = new Map<string, PendingWrite<V>>();
  readonly #locks = new Set<string>();
  /** Where the next batch starts. Starting at the front would step over the slots of all deleted entries. */
  #cursor: MapIterator<PendingWrite<V>> | undefined;
  #running = 0;

  /** By key, including the writes of running transactions. */
  get all(): ReadonlyMap<string, PendingWrite<V>> {
    return this.#writes;
  }
  /** How many batches were taken and not finished. */
  get running(): number {
    return this.#running;
  }

  add(write: PendingWrite<V>): void {
    this.#writes.delete(write.key);
    this.#writes.set(write.key, write);
  }

  delete(key: string): void {
    this.#writes.delete(key);
  }

  clear(): void {
    this.#writes.clear();
    this.#cursor = undefined;
  }

  /** Returns the next batch of writes that `accept`s, or `undefined` if there is none, or enough are running. */
  take(accept: (write: PendingWrite<V>) => boolean): readonly PendingWrite<V>[] | undefined {
    if (this.#running >= batchesAtOnce) return undefined;
    const batch: PendingWrite<V>[] = [];
    let passedOver = 0;
    this.#cursor ??= this.#writes.values();
    while (batch.length < batchSize && passedOver < maxPassedOver) {
      const { done, value: write } = this.#cursor.next();
      if (done === true) {
        this.#cursor = undefined;
        break;
      }
      if (write.isSent) continue;
      if (this.#locks.has(write.lock)) passedOver += 1;
      else if (accept(write)) batch.push(write);
    }
    // The writes that were passed over are the oldest ones, so the next batch starts at the front again.
    if (passedOver > 0) this.#cursor = undefined;
    if (batch.length === 0) return undefined;
    for (const write of batch) {
      write.isSent = true;
      this.#locks.add(write.lock);
    }
    this.#running += 1;
    return batch;
  }

  /** Drops the writes of a committed batch, unless they have been replaced, or queues those of a failed one again. */
  finish(batch: readonly PendingWrite<V>[], isCommitted: boolean): void {
    this.#running -= 1;
    if (!isCommitted) this.#cursor = undefined;
    for (const write of batch) {
      this.#locks.delete(write.lock);
      if (!isCommitted) write.isSent = false;
      else if (this.#writes.get(write.key) === write) this.#writes.delete(write.key);
    }
  }
}
