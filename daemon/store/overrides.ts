// Overrides that apply until further notice: paused links and closed sites. Every replica of a cluster must know them,
// because each may become the next leader.

import type { StateStore } from './ports.ts';

export const overrideKeys = {
  paused: 'paused/',
  pausedAll: 'paused-all',
  retired: 'retired/',
  withdrawn: 'withdrawn',
  waitEnded: 'wait-ended',
} as const;

export function isOverride(key: string): boolean {
  return Object.values(overrideKeys).some((one) =>
    one.endsWith('/') ? key.startsWith(one) : key === one,
  );
}

/** `value` is `undefined` if the override has ended. */
export type OverrideListener = (key: string, value: string | undefined) => void;

/** The overrides of one syncer, or of all replicas of a cluster (etcd/overrides.ts). */
export interface OverrideStore extends Pick<StateStore, 'putState' | 'deleteState'> {
  /** Calls `listener` with the overrides of other replicas. */
  onChange(listener: OverrideListener): () => void;
}

/** Returns the overrides of a single syncer, in its own store. */
export function localOverrides(store: Pick<StateStore, 'putState' | 'deleteState'>): OverrideStore {
  return {
    putState: (key, value) => store.putState(key, value),
    deleteState: (key) => store.deleteState(key),
    onChange: () => () => undefined,
  };
}
