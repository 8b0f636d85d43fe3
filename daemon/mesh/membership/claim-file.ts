// Stores what claim.ts has to know after a restart.

import { hash, randomBytes } from 'node:crypto';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { writeJson } from '../../support/write-json.ts';
import type { ClaimStore } from './claim.ts';

const locationFile = 'place.json';
/** A file of its own, so that the verdict still holds if its content is damaged. */
const duplicateFile = 'duplicate.json';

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
  const duplicatePath = path.join(dataDir, duplicateFile);
  const placeOf = (address: string): string =>
    hash('sha256', JSON.stringify([hostname, node, address]), 'hex').slice(0, 16);
  const knownPlace = (): string | undefined => readField(path.join(dataDir, locationFile), 'place');
  const isDuplicate =
    existsSync(duplicatePath) && (readField(duplicatePath, 'cluster') ?? cluster) === cluster;
  return {
    isDuplicate,
    // A duplicate leaves the node name to the original, which could not return to the pool otherwise. Several
    // duplicates of one machine need different names, too.
    nodeName: isDuplicate
      ? `${node.slice(0, 112)}-duplicate-${readField(duplicatePath, 'suffix') ?? 0}`
      : node,
    hasMoved: (address) => (knownPlace() ?? placeOf(address)) !== placeOf(address),
    saveLocation(address) {
      const place = placeOf(address);
      if (knownPlace() !== place) writeJson(dataDir, locationFile, { place });
    },
    setDuplicate(verdict) {
      const suffix = randomBytes(2).toString('hex');
      if (verdict) writeJson(dataDir, duplicateFile, { cluster, suffix });
      else rmSync(duplicatePath, { force: true });
    },
  };
}

function readField(file: string, field: string): string | undefined {
  try {
    const value = (JSON.parse(readFileSync(file, 'utf8')) as Record<string, unknown>)[field];
    return typeof value === 'string' ? value : undefined;
  } catch {
    // The file is missing or damaged.
    return undefined;
  }
}
