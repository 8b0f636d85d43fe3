// Stores what claim.ts has to know after a restart.

import { hash, randomBytes } from 'node:crypto';
import { hasDataFile, removeDataFile } from '../../store/data-dir/files.ts';
import { readJson, writeJson } from '../../store/data-dir/json.ts';
import type { ClaimStore } from './claim.ts';

export interface ClaimFacts {
  readonly cluster: string;
  readonly node: string;
  readonly hostname: string;
}

/** A verdict applies to one site name: a duplicate that is given its own name is an ordinary site. */
export function openClaimFile(
  dataDir: string,
  facts: ClaimFacts,
): ClaimStore & { readonly nodeName: string } {
  const { cluster, node, hostname } = facts;
  const duplicate = readJson(dataDir, 'duplicate.json');
  const placeOf = (address: string): string =>
    hash('sha256', JSON.stringify([hostname, node, address]), 'hex').slice(0, 16);
  const knownPlace = (): string | undefined => readJson(dataDir, 'place.json')?.place;
  const isDuplicate =
    hasDataFile(dataDir, 'duplicate.json') && (duplicate?.cluster ?? cluster) === cluster;
  return {
    isDuplicate,
    // A duplicate leaves the node name to the original, which could not return to the pool otherwise. Several
    // duplicates of one machine need different names, too.
    nodeName: isDuplicate ? `${node.slice(0, 112)}-duplicate-${duplicate?.suffix ?? 0}` : node,
    hasMoved: (address) => (knownPlace() ?? placeOf(address)) !== placeOf(address),
    saveLocation(address) {
      const place = placeOf(address);
      if (knownPlace() !== place) writeJson(dataDir, 'place.json', { place });
    },
    setDuplicate(verdict) {
      const suffix = randomBytes(2).toString('hex');
      if (verdict) writeJson(dataDir, 'duplicate.json', { cluster, suffix });
      else removeDataFile(dataDir, 'duplicate.json');
    },
  };
}
