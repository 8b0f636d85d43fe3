// Values that the leader writes and every replica reads: the history of the sites (sync/measure/site-history.ts), and the
// ports of calls (sync/routes/port-table.ts). They use the table of small values, so that the state file keeps its format.

import type { StateStore, Store } from './ports.ts';

export type ValuesName = 'site-history' | 'call-ports';

/** Up to when the history is complete. Always written after the values that it covers. */
export const untilKey = 'until';
/** Before the keys that a replica brought into its cluster. The leader merges and deletes them. */
export const offeredPrefix = 'offered/';
/** In SQLite: before the keys of the ports. */
export const callPortsPrefix = 'call-ports/';

/** In SQLite: set while the values are those of a single syncer, and no cluster has them yet. */
export function unsharedStateKey(name: ValuesName): string {
  return `${name}-unshared`;
}

/** Those of a single syncer, or the common ones of all replicas (`etcd/leader-values.ts`). */
export interface LeaderValues {
  readonly all: ReadonlyMap<string, string>;
  /** Whether this syncer may write: it leads, and has read what the previous leader wrote. */
  readonly isOpen: boolean;
  /** Without a value, deletes the key. */
  put(key: string, value: string | undefined): void;
  /** Writes a new key at a follower. It is lost if etcd does not answer. */
  contribute(key: string, value: string): void;
  /** Resolves with whether all that was `put` is stored. Never rejects. */
  stored(): Promise<boolean>;
  /** Calls `listener` when `isOpen` has changed, or `all` for another reason than `put`. */
  onChange(listener: () => void): () => void;
  /** Calls `listener` before the lead is handed over, so that it can `put` what it has not saved yet. */
  onHandOver(listener: () => void): () => void;
}

/** Keeps the values in memory and in SQLite. */
export function valuesCache(
  name: ValuesName,
  store: StateStore,
  state: ReadonlyMap<string, string>,
) {
  const statePrefix = `${name}/`;
  const values = new Map<string, string>();
  for (const [key, value] of state) {
    if (key.startsWith(statePrefix)) values.set(key.slice(statePrefix.length), value);
  }
  const set = (key: string, value: string | undefined): void => {
    if (value === undefined) {
      if (values.delete(key)) store.deleteState(statePrefix + key);
    } else if (values.get(key) !== value) {
      values.set(key, value);
      store.putState(statePrefix + key, value);
    }
  };
  return { values, set };
}

/** Returns the values of a single syncer, in its own store. */
export async function openLocalValues(
  name: ValuesName,
  store: StateStore & Pick<Store, 'flush'>,
): Promise<LeaderValues> {
  const { values, set } = valuesCache(name, store, await store.loadState());
  store.putState(unsharedStateKey(name), '1');
  return {
    all: values,
    isOpen: true,
    put: set,
    contribute: set,
    stored: () =>
      store.flush().then(
        () => true,
        () => false,
      ),
    onChange: () => () => undefined,
    onHandOver: () => () => undefined,
  };
}
