// Changes of the mapping that etcd does not have yet, only the last one for each mapping. They are handed out in
// batches, one per transaction, and concurrent transactions never write the same key.

import { changeWrites, keyedChange, mappingsPerCommit, type KeyedChange } from './mapping.ts';
import type { EtcdWrite } from '../../support/etcd/kv.ts';
import type { MappingChange } from '../sqlite/operations.ts';
import type { Mapping } from '../ports.ts';

/**
 * How many transactions run concurrently. etcd writes them to its disk together. A higher value
 * speeds up a large import, but more of it is repeated if the lead is lost.
 */
export const batchesAtOnce = 4;

/** After skipping this many changes that wait for a key in use, a batch is closed. */
const mostPassedOver = batchesAtOnce * mappingsPerCommit;

interface Wish extends KeyedChange {
  /** The write under our key, while its transaction is running. */
  sent: EtcdWrite | undefined;
}

/** The changes of one transaction, by our key. */
export interface WishBatch {
  readonly wishes: ReadonlyMap<string, Wish>;
  readonly writes: readonly EtcdWrite[];
}

export class MappingWishes {
  readonly #wishes = new Map<string, Wish>();
  /**
   * The original's keys that running transactions write. Other changes of these keys wait, which keeps them in order.
   * This also covers our own keys, because changes with the same key of ours share the original's key.
   */
  readonly #underWay = new Set<string>();
  /** Where the next batch starts. Starting at the front would step over the slots of all deleted entries. */
  #rest: MapIterator<[string, Wish]> | undefined;
  #batches = 0;

  /** Number of changes that etcd does not have, including those that are being written. */
  get size(): number {
    return this.#wishes.size;
  }
  get isIdle(): boolean {
    return this.#wishes.size === 0 && this.#batches === 0;
  }
  get isFull(): boolean {
    return this.#batches >= batchesAtOnce;
  }

  /** Yields all changes with our keys. */
  *entries(): Generator<readonly [string, MappingChange]> {
    for (const [key, { change }] of this.#wishes) yield [key, change];
  }

  add(change: MappingChange): void {
    const wish: Wish = { ...keyedChange(change), sent: undefined };
    this.#wishes.delete(wish.key);
    this.#wishes.set(wish.key, wish);
  }

  clear(): void {
    this.#wishes.clear();
    this.#rest = undefined;
  }

  /** Returns the mapping that we are just writing as this value, which saves decoding it. */
  sentAs(key: string, value: Uint8Array): Mapping | undefined {
    const { change, sent } = this.#wishes.get(key) ?? {};
    if (change === undefined || !('put' in change) || sent?.type !== 'put') return undefined;
    const isSame = typeof sent.value !== 'string' && Buffer.compare(sent.value, value) === 0;
    return isSame ? change.put : undefined;
  }

  /** Returns the next batch, or `undefined` if there is nothing to write, or enough transactions are running. */
  take(): WishBatch | undefined {
    if (this.isFull) return undefined;
    const wishes = new Map<string, Wish>();
    let passedOver = 0;
    this.#rest ??= this.#wishes.entries();
    while (wishes.size < mappingsPerCommit && passedOver < mostPassedOver) {
      const next = this.#rest.next();
      if (next.done === true) {
        this.#rest = undefined;
        break;
      }
      const [key, wish] = next.value;
      if (wish.sent !== undefined) continue;
      if (this.#underWay.has(wish.original)) passedOver += 1;
      else wishes.set(key, wish);
    }
    // The skipped changes are the oldest ones, so the next batch starts at the front again.
    if (passedOver > 0) this.#rest = undefined;
    if (wishes.size === 0) return undefined;
    const writes = changeWrites([...wishes.values()]);
    for (const wish of wishes.values()) {
      wish.sent = writes.get(wish.key);
      this.#underWay.add(wish.original);
    }
    this.#batches += 1;
    return { wishes, writes: [...writes.values()] };
  }

  /** Call it when a transaction has ended. If it was `written`, its changes are dropped, except newer ones. */
  over({ wishes }: WishBatch, written: boolean): void {
    this.#batches -= 1;
    if (!written) this.#rest = undefined;
    for (const [key, wish] of wishes) {
      this.#underWay.delete(wish.original);
      if (!written) wish.sent = undefined;
      else if (this.#wishes.get(key) === wish) this.#wishes.delete(key);
    }
  }
}
