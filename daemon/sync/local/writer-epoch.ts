// The writer's epoch, part of every stamp: a writer never overwrites the work of one with a newer epoch. For a single
// syncer it is a counter that grows with each start, for replicas the term of the leader.

import type { StateStore } from '../../store/ports.ts';

const epochKey = 'writer-epoch';

/** The role of a replica. A single syncer has none, and always writes. */
export interface SyncRole {
  readonly role: 'leader' | 'follower';
  /** The term of the election, which grows with each leader. */
  readonly epoch: number;
  /** Calls `listener` after each change; returns a function that ends this. */
  onChange(listener: () => void): () => void;
}

export class WriterEpoch {
  readonly #store: StateStore;
  readonly #role: SyncRole | undefined;
  #own = 0;

  constructor(store: StateStore, role: SyncRole | undefined) {
    this.#store = store;
    this.#role = role;
  }

  load(state: ReadonlyMap<string, string>): void {
    this.#set(Number(state.get(epochKey) ?? '0') + 1);
  }

  get value(): number {
    return this.#role?.epoch ?? this.#own;
  }

  /** If the store was lost, stamps may have a later epoch than ours. It was our own, so we continue after it. */
  passBy(newestInRegistry: number): void {
    if (this.#role === undefined && newestInRegistry > this.#own) this.#set(newestInRegistry + 1);
  }

  #set(epoch: number): void {
    this.#own = epoch;
    this.#store.putState(epochKey, String(epoch));
  }
}
