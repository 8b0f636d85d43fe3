// The addresses at which other sites were last seen. `syncer doctor` tries them when gossip has forgotten a site, or
// the daemon is stopped.

import { readFileSync } from 'node:fs';
import * as z from 'zod';
import { writeJson } from '../../store/data-dir/json.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import type { PoolMember } from '../gossip/pool.ts';
import { hostPort } from '../../support/address.ts';
import { readTags, rpcAddressOf } from './tags.ts';

const fileName = 'sites.json';

const addressSchema = z.object({
  node: z.string(),
  /** Missing for a site outside the pool (`peers.static`). */
  gossip: z.string().optional(),
  rpc: z.string(),
  tls: z.boolean(),
  isGoSyncer: z.literal(true).optional(),
  /** Who dials out, if either does. Trying the addresses then says nothing about the site. */
  dialsOut: z.enum(['there', 'here']).optional(),
});
const fileSchema = z.object({ sites: z.array(z.tuple([z.string(), z.array(addressSchema)])) });

export type SyncerAddress = z.output<typeof addressSchema>;
export type KnownSites = ReadonlyMap<string, readonly SyncerAddress[]>;

export function readKnownSites(dataDir: string): KnownSites {
  try {
    const text = readFileSync(dataPath(dataDir, fileName), 'utf8');
    return new Map(fileSchema.parse(JSON.parse(text)).sites);
  } catch {
    // The file is missing or damaged, and the daemon writes it again.
    return new Map();
  }
}

/** Throws `data-dir.unusable`. */
export function writeKnownSites(dataDir: string, sites: KnownSites): void {
  writeJson(dataDir, fileName, { sites: [...sites] });
}

/** Returns the syncers of each site. Those that have left count only if their site has no others. */
export function sitesInPool(members: readonly PoolMember[], ownNode?: string): KnownSites {
  const isOwnEdge = members.some((one) => one.name === ownNode && readTags(one)?.dialsOut === true);
  const syncers = members.flatMap((member) => {
    const tags = readTags(member);
    return tags === undefined || tags.claim === 'duplicate' ? [] : [{ member, tags }];
  });
  return new Map(
    [...Map.groupBy(syncers, ({ tags }) => tags.cluster)].map(([cluster, all]) => {
      const present = all.filter(({ member }) => member.status !== 'left');
      const listed = present.length > 0 ? present : all;
      // A Go syncer that was replaced stays in the list as a failed member.
      const isRunning = listed.some(({ member }) => member.status === 'alive');
      const current = listed.filter(
        ({ member, tags }) => tags.api > 0 || member.status === 'alive' || !isRunning,
      );
      const places = current.map(({ member, tags }) => ({
        node: member.name,
        gossip: hostPort(member.address, member.port),
        rpc: rpcAddressOf(member, tags),
        tls: tags.tls,
        ...(tags.api === 0 && { isGoSyncer: true as const }),
        ...(isOwnEdge && { dialsOut: 'here' as const }),
        ...(tags.dialsOut === true && { dialsOut: 'there' as const }),
      }));
      return [cluster, places];
    }),
  );
}
