// The store of a workstation. Its data directory may have been that of a site, and may be so again. An engine without a
// registry must not see that site's export, or it would record every instance as removed.

import { overrideKeys } from './overrides.ts';
import type { Store } from './ports.ts';

const ignore = (): void => undefined;

/** Returns a store that keeps the audit log and the wait for `syncer accept`, and neither reads nor changes anything else. */
export function auditOnly(store: Store): Store {
  const isKept = (key: string): boolean => key === overrideKeys.unconfirmed;
  return {
    audit: store.audit,
    origin: store.origin,
    get writeError() {
      return store.writeError;
    },
    flush: () => store.flush(),
    close: () => store.close(),
    loadState: async () => new Map([...(await store.loadState())].filter(([key]) => isKept(key))),
    loadExport: () => Promise.resolve(undefined),
    loadMappings: () => Promise.resolve([]),
    loadHeld: () => Promise.resolve([]),
    putState: ignore,
    deleteState(key) {
      if (isKept(key)) store.deleteState(key);
    },
    startEpoch: ignore,
    putExported: ignore,
    putTombstone: ignore,
    trimTombstones: ignore,
    putMapping: ignore,
    deleteMapping: ignore,
    trimAudit: ignore,
    putHeld: ignore,
    deleteHeld: ignore,
  };
}
