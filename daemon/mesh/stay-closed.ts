// Whether a syncer without a membership has to wait for an invitation, instead of running in an open pool.

import { isDeepStrictEqual } from 'node:util';
import { isHeld } from '../config/data-dir-lock.ts';
import type { Config } from '../config/schema.ts';
import { knownRegistry, memberName } from '../config/site-name.ts';
import { findMarkers, findOtherMarkers, markerLocations } from './trust/closed-marker.ts';
import { findOrphanedKey } from './trust/pool-file.ts';

/** Whether only the holders of a certificate of the configured CA can connect. */
export function hasOwnCa({ tls }: Config): boolean {
  return tls.ca !== undefined && tls.verify === 'both';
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
  const places = markerLocations(config.dataDir, configFile);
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
