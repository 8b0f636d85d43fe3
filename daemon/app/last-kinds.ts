// Remembers the kind of each site's registry, which its stream forgets when either syncer stops.

import type { Replication } from '../mesh/replication/replication.ts';
import type { StateStore } from '../store/ports.ts';

const prefix = 'peer-kind/';

/** Returns a function that returns the last known kind of a site, or an empty text. */
export function followKinds(
  replication: Pick<Replication, 'streams' | 'onChange'>,
  store: Pick<StateStore, 'loadState' | 'putState'>,
): (site: string) => string {
  const kinds = new Map<string, string>();
  const note = (): void => {
    for (const { cluster, registryKind } of replication.streams()) {
      if (registryKind === '' || kinds.get(prefix + cluster) === registryKind) continue;
      kinds.set(prefix + cluster, registryKind);
      store.putState(prefix + cluster, registryKind);
    }
  };
  note();
  replication.onChange(note);
  store.loadState().then(
    (saved) => {
      for (const [key, kind] of saved)
        if (key.startsWith(prefix) && !kinds.has(key)) kinds.set(key, kind);
    },
    // The store reports its own failures, and the kinds stay unknown.
    () => undefined,
  );
  return (site) => kinds.get(prefix + site) ?? '';
}
