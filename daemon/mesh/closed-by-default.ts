// A site that `syncer setup`, the wizard or the chart has given no join address starts a closed pool of its own.
// Nobody has asked for that pool, so it gives way to other settings until somebody uses it. `default-pool` marks it.

import { rmSync } from 'node:fs';
import { goSyncerDirectory } from '../config/go-syncer/record.ts';
import type { Config } from '../config/schema.ts';
import { hasDataFile, removeDataFile } from '../store/data-dir/files.ts';
import { StoredFile } from '../store/data-dir/stored-file.ts';
import { snapshotName } from './loopback-only.ts';
import { hasOwnCa, waitsForInvitation } from './stay-closed.ts';
import { findMarkers } from './trust/closed-marker.ts';
import { outsidePlaces } from '../store/data-dir/outside.ts';
import { createPool } from './trust/enrolment.ts';
import { hasPool, leavePool, readPool } from './trust/pool-file.ts';

/** Whether this is one of three syncers that find each other through their Service, and agree on a pool through etcd. */
export function sharesService({ mode, pool, cluster }: Config): boolean {
  return mode === 'cluster' && pool.ownService !== undefined && cluster.etcd.length > 0;
}

/** Whether the settings name nobody who would need an open pool. */
export function namesNobody(config: Config): boolean {
  const { gossip, peers, pool } = config;
  return (
    gossip.join.every((address) => address.replace(/:\d+$/, '') === pool.ownService) &&
    peers.static.length === 0 &&
    goSyncerDirectory(config) === undefined
  );
}

/** Whether a syncer has been in no pool, and no setting says of which kind its first one is. `set` has the keys that somebody has set. */
function isUndecided(config: Config, configFile: string, set: readonly string[]): boolean {
  const { dataDir } = config;
  return (
    config.pool.closedByDefault &&
    !set.includes('pool.closed') &&
    !hasOwnCa(config) &&
    !hasPool(dataDir) &&
    !hasDataFile(dataDir, snapshotName) &&
    waitsForInvitation(config, configFile, set) === undefined
  );
}

/** Whether the next start founds a closed pool, or first asks the other replicas. */
export function firstPoolOf(
  config: Config,
  configFile: string,
  set: readonly string[],
): 'own' | 'of-replicas' | undefined {
  if (!isUndecided(config, configFile, set)) return undefined;
  // With a join address too: the site may have been secured before this replica lost its volume.
  if (sharesService(config)) return 'of-replicas';
  return namesNobody(config) ? 'own' : undefined;
}

/** Whether the pool in the data directory is a default one, to which no other site was ever invited. */
export function hasUnusedPool(dataDir: string, hasReplicas = false): boolean {
  if (!hasDataFile(dataDir, 'default-pool')) return false;
  try {
    const { roster, content } = readPool(dataDir);
    // A recovery file names this pool.
    if (roster.recoveryKeys.length > 0) return false;
    const isAlone = roster.siteNames.length === 1 && roster.expelled.size === 0;
    return (
      isAlone && (hasReplicas || (roster.rootIds.length === 1 && content.invitations.length === 0))
    );
  } catch {
    // There is none, or the start refuses it as damaged.
    return false;
  }
}

/** Whether an unused pool is founded again if the site gets another name. */
export function followsName({ dataDir, mode, pool }: Config): boolean {
  return mode === 'single' && pool.closedByDefault && !pool.closed && hasUnusedPool(dataDir);
}

/** Founds the default pool, or ends it. Returns whether the replicas have yet to agree on it. Throws `store.unwritable`. */
export function settleDefaultPool(
  config: Config,
  configFile: string,
  set: readonly string[],
  nowMs: number,
): boolean {
  const { dataDir, clusterName: site, node } = config;
  if (!config.pool.closed && hasUnusedPool(dataDir, sharesService(config))) {
    const opens = set.includes('pool.closed') || hasOwnCa(config) || !namesNobody(config);
    if (opens || (followsName(config) && readPool(dataDir).content.site !== site)) {
      for (const file of findMarkers(outsidePlaces(dataDir, configFile))) rmSync(file);
      // A replica with this file does not ask the others, which are still closed.
      if (opens) new StoredFile(dataDir, snapshotName).write('');
      else removeDataFile(dataDir, snapshotName);
      leavePool(dataDir);
    }
  }
  const first = firstPoolOf(config, configFile, set);
  if (first !== undefined && namesNobody(config)) new StoredFile(dataDir, 'default-pool').write('');
  else if (!hasPool(dataDir)) removeDataFile(dataDir, 'default-pool');
  if (first === 'own') {
    const beginning = { isClosed: true, gossipKey: config.gossip.keys[0], neighbours: [] };
    createPool({ dataDir, site, node }, beginning, nowMs);
  }
  return first === 'of-replicas';
}
