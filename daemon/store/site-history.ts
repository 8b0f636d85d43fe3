// Where the history of the sites is kept. It uses the table of small values, so that the state file keeps its format
// and an older version still opens it. sync/measure/site-history.ts gives the values their meaning.

import type { StateStore } from './ports.ts';

/** Up to when the history is complete. Always written after the values that it covers. */
export const untilKey = 'until';
/** Before the keys of a history that a replica brought into its cluster. The leader merges and deletes them. */
export const offeredPrefix = 'offered/';
/** In SQLite: set while the history is that of a single syncer, and no cluster has it yet. */
export const unsharedStateKey = 'site-history-unshared';
const statePrefix = 'site-history/';

/** The history of a single syncer, or the common one of all replicas (`etcd/site-history.ts`). */
export interface HistoryStore {
  readonly all: ReadonlyMap<string, string>;
  /** Whether this syncer may write: it leads, and has read what the previous leader wrote. */
  readonly isOpen: boolean;
  /** Without a value, deletes the key. */
  put(key: string, value: string | undefined): void;
  /** Writes a new key at a follower. It is lost if etcd does not answer. */
  contribute(key: string, value: string): void;
  /** Calls `listener` before the lead is handed over, so that it can `put` what it has not saved yet. */
  onHandOver(listener: () => void): () => void;
}

/** The history in memory and in SQLite. */
export interface HistoryCache {
  readonly values: ReadonlyMap<string, string>;
  set(key: string, value: string | undefined): void;
}

export function historyCache(store: StateStore, state: ReadonlyMap<string, string>): HistoryCache {
  const values = new Map<string, string>();
  for (const [key, value] of state) {
    if (key.startsWith(statePrefix)) values.set(key.slice(statePrefix.length), value);
  }
  return {
    values,
    set(key, value) {
      if (value === undefined) {
        if (values.delete(key)) store.deleteState(statePrefix + key);
      } else if (values.get(key) !== value) {
        values.set(key, value);
        store.putState(statePrefix + key, value);
      }
    },
  };
}

/** Returns the history of a single syncer, in its own store. */
export async function openLocalHistory(store: StateStore): Promise<HistoryStore> {
  const cache = historyCache(store, await store.loadState());
  store.putState(unsharedStateKey, '1');
  return {
    all: cache.values,
    isOpen: true,
    put: (key, value) => cache.set(key, value),
    contribute: (key, value) => cache.set(key, value),
    onHandOver: () => () => undefined,
  };
}
