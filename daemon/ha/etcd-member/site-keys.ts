// Whose certificates the etcd members of a site accept: those of the keys that a closed pool has admitted to the site,
// or else of the keys that the replicas have pinned (`pinned-keys.ts`).

import { readTags } from '../../mesh/directory/tags.ts';
import type { PoolMember } from '../../mesh/gossip/pool.ts';
import type { ClosedPool } from '../../mesh/trust/closed-pool.ts';
import type { Root, RootId, SiteKey } from '../../mesh/trust/site-key.ts';
import type { Lack } from './tls-migration.ts';

export type SitePool = Pick<ClosedPool, 'site' | 'root' | 'roster' | 'signer'>;

export interface SiteKeys {
  /** Of this replica. */
  readonly root: RootId;
  readonly signer: Pick<SiteKey, 'issue' | 'sign'>;
  /** Of all replicas, including this one, sorted. */
  readonly roots: readonly Root[];
  lacks(replica: PoolMember): Lack | undefined;
  /** Whether a new etcd has to start in plain text for this replica. */
  needsPlainText(replica: PoolMember): boolean;
}

export function poolKeys(pool: SitePool): SiteKeys {
  const hasKey = (replica: PoolMember): boolean => readTags(replica)?.etcdTls === true;
  return {
    root: pool.root,
    signer: pool.signer,
    /** An expelled replica trusts only itself: nobody tells it any more which other roots were expelled with it. */
    get roots() {
      const { roster, site, root } = pool;
      const sites = roster.expelled.has(root) ? [] : roster.sites;
      const members = sites.find(({ name }) => name === site)?.members ?? [];
      const ids = new Set([root, ...members.flatMap(({ admits }) => admits?.id ?? [])]);
      return [...ids].sort().flatMap((id) => roster.rootOf(id) ?? []);
    },
    lacks(replica) {
      if (hasKey(replica)) return undefined;
      return isAdmitted(pool, replica.name) ? 'version' : 'certificate';
    },
    // Another site of a closed pool cannot pose as such a replica.
    needsPlainText: (replica) =>
      !hasKey(replica) && (!pool.roster.isClosed || isAdmitted(pool, replica.name)),
  };
}

/** Returns whether the keys of the pool take the place of those that are pinned for these replicas. */
export function replacesPins(pool: SitePool, nodes: readonly string[]): boolean {
  const { roster, root } = pool;
  return (
    roster.isClosed || roster.expelled.has(root) || nodes.every((node) => isAdmitted(pool, node))
  );
}

function isAdmitted({ roster, site }: SitePool, node: string): boolean {
  return roster.sites.some(
    ({ name, members }) => name === site && members.some((one) => one.node === node),
  );
}
