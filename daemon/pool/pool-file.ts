// What a syncer stores of its closed pool in the data directory: `pool.key`, its secret, and `pool.json`, which holds
// the gossip keys and is private, too.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { SyncerError } from '../../proto/errors.ts';
import { replaceFile } from '../../proto/replace-file.ts';
import { readSiteKey, type SiteKey } from './site-key.ts';

const poolKey = z.object({ number: z.int().min(0), key: z.string() });
const neighbour = z.object({ site: z.string(), gossip: z.string(), rpc: z.string() });

const contentSchema = z.object({
  site: z.string(),
  /** Its name in the pool, which differs from the configured one if another member already had that. */
  node: z.string(),
  asked: z.string(),
  /** Root that all admissions go back to. */
  founder: z.string(),
  statements: z.array(z.object({ text: z.string(), signature: z.string() })),
  /** Of gossip; the highest number is in use. */
  keys: z.array(poolKey).min(1),
  invitations: z.array(
    z.object({
      /** Hash of the secret. */
      hash: z.string(),
      endsMs: z.number(),
      usedBy: z.object({ site: z.string(), root: z.string() }).optional(),
    }),
  ),
  /** Where the others were last seen, for a syncer that was away. */
  neighbours: z.array(neighbour),
});

export type PoolContent = z.output<typeof contentSchema>;
export type PoolKey = z.output<typeof poolKey>;
export type Neighbour = z.output<typeof neighbour>;
export type KeptInvitation = PoolContent['invitations'][number];

const contentName = 'pool.json';
const keyName = 'pool.key';

/** Whether the syncer of this data directory belongs to a closed pool, or to one that is being closed. */
export function hasPool(dataDir: string): boolean {
  return existsSync(join(dataDir, contentName));
}

/** Throws `pool.damaged` if a file is missing or damaged: without it, we do not know whom to trust. */
export function readPool(dataDir: string): {
  readonly content: PoolContent;
  readonly key: SiteKey;
} {
  const read = <Read>(name: string, parse: (text: string) => Read): Read => {
    const file = join(dataDir, name);
    try {
      return parse(readFileSync(file, 'utf8'));
    } catch (thrown) {
      const reason = thrown instanceof Error ? thrown.message : String(thrown);
      throw new SyncerError('pool.damaged', { file, reason }, thrown);
    }
  };
  return {
    content: read(contentName, (text) => contentSchema.parse(JSON.parse(text))),
    key: read(keyName, readSiteKey),
  };
}

export function writePool(dataDir: string, content: PoolContent): void {
  replaceFile(join(dataDir, contentName), `${JSON.stringify(content, undefined, 1)}\n`);
}

/** Writes the key first, because it has no effect without the other file. */
export function beginPool(dataDir: string, content: PoolContent, key: SiteKey): void {
  replaceFile(join(dataDir, keyName), key.secret);
  writePool(dataDir, content);
}
