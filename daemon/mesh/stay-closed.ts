// Whether a syncer without a membership has to wait for an invitation, instead of running in an open pool.

import { isDeepStrictEqual } from 'node:util';
import { isHeld } from '../config/data-dir-lock.ts';
import { leftPoolForOwnCa } from '../config/migration.ts';
import type { Config } from '../config/schema.ts';
import { knownRegistry, memberName } from '../config/site-name.ts';
import { hasDataFile, removeDataFile } from '../store/data-dir/files.ts';
import { StoredFile } from '../store/data-dir/stored-file.ts';
import { findMarkers, findOtherMarkers } from './trust/closed-marker.ts';
import { outsidePlaces } from '../store/data-dir/outside.ts';
import { findOrphanedKey, hasPool } from './trust/pool-file.ts';

/** Whether only the holders of a certificate of the configured CA can connect. */
export function hasOwnCa({ tls }: Config): boolean {
  return tls.ca !== undefined && tls.verify === 'both';
}

/** Whether a site has left its closed pool by changing to its own CA, and still has that. */
export function keepsOwnCa(config: Config): boolean {
  return hasOwnCa(config) && leftPoolForOwnCa(config.dataDir);
}

/** Whether the membership in the data directory is in force. */
export function usesPool(config: Config): boolean {
  return hasPool(config.dataDir) && !keepsOwnCa(config);
}

/** Call it before `migrate`. Throws `store.unwritable`. */
export function rememberOwnCa(config: Config): void {
  const { dataDir } = config;
  const isDue = keepsOwnCa(config);
  if (isDue === hasDataFile(dataDir, 'own-ca')) return;
  if (isDue) new StoredFile(dataDir, 'own-ca').write('');
  else removeDataFile(dataDir, 'own-ca');
}

/**
 * Returns the files that say that the site was in a closed pool, none if only `pool.closed` makes it wait, or `undefined`
 * if it need not wait. `set` has the keys that somebody has set.
 */
export function waitsForInvitation(
  config: Config,
  configFile: string,
  set: readonly string[],
): readonly string[] | undefined {
  if (keepsOwnCa(config)) return undefined;
  const places = outsidePlaces(config.dataDir, configFile);
  // A change of `dataDir`, or of a key from which its default follows, leaves the membership behind.
  const isOfThisSite = (dataDir: string): boolean => {
    if (!isDeepStrictEqual(knownRegistry(dataDir), config.registry.addresses)) return false;
    const name = memberName(dataDir);
    const isSameName = !set.includes('clusterName') || name === config.clusterName;
    return name !== undefined && isSameName && !isHeld(dataDir);
  };
  const markers = [
    ...findMarkers(places),
    ...findOrphanedKey(config.dataDir),
    ...findOtherMarkers(places, isOfThisSite),
  ];
  return markers.length > 0 || (config.pool.closed && !hasOwnCa(config)) ? markers : undefined;
}
