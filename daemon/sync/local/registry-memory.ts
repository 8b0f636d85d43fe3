// Stores what the next run of this syncer needs to know about the registry, every few seconds while it answers.

import type { RegistryDriver, RegistryMemory } from '../../registry/driver.ts';
import type { StateStore } from '../../store/ports.ts';

const key = 'registry/witnesses';

/**
 * Returns what the last run stored. `known` is the number of services and instances that it knew, and `exported`
 * contains the keys of its export log.
 */
export function recallRegistry(
  state: ReadonlyMap<string, string>,
  known: number,
  exported: readonly string[],
): RegistryMemory {
  const witnesses = state.get(key)?.split('\n');
  return {
    known,
    ...(witnesses === undefined ? {} : { witnesses }),
    exported: exported.flatMap((record) => (record.startsWith('i/') ? [record.slice(2)] : [])),
  };
}

/** Returns a function that stores the present registrations if they have changed. */
export function registryMemory(
  driver: Pick<RegistryDriver, 'witnesses'>,
  store: Pick<StateStore, 'putState'>,
): () => void {
  let kept: string | undefined;
  return () => {
    const witnesses = driver.witnesses?.()?.join('\n');
    if (witnesses === undefined || witnesses === kept) return;
    kept = witnesses;
    store.putState(key, witnesses);
  };
}
