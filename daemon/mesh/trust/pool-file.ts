// What a syncer stores of its closed pool in the data directory: `pool.key`, its secret, and `pool.json`, which holds
// the gossip keys and is private, too.

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { StoredFile } from '../../support/stored-file.ts';
import { Roster } from './roster.ts';
import { makeSiteKey, readSiteKey, type SiteKey } from './site-key.ts';

const poolKey = z.object({ number: z.int().min(0), key: z.string() });
const neighbour = z.object({
  site: z.string(),
  gossip: z.string(),
  rpc: z.string(),
  /** The site has answered at `rpc`, although it announces another address or dials out. */
  isReached: z.boolean().exactOptional(),
});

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
      madeMs: z.number().optional(),
      endsMs: z.number(),
      /** It was seen to have expired. */
      isOver: z.boolean().optional(),
      /** It is for another syncer of this site, which gets the site's settings. */
      isForReplica: z.boolean().optional(),
      usedBy: z.object({ site: z.string(), root: z.string() }).optional(),
    }),
  ),
  /** Where the others were last seen, for a syncer that was away. */
  neighbours: z.array(neighbour),
  /** Other sites could not dial this syncer when they last tried. */
  dialsOut: z.boolean().exactOptional(),
});

export type PoolContent = z.output<typeof contentSchema>;
export type PoolKey = z.output<typeof poolKey>;
export type Neighbour = z.output<typeof neighbour>;
export type StoredInvitation = PoolContent['invitations'][number];

const contentName = 'pool.json';
const keyName = 'pool.key';
const joiningName = 'pool.joining';

/** A membership, and where its changes go. */
export interface StoredPool {
  readonly content: PoolContent;
  readonly key: SiteKey;
  readonly roster: Roster;
  /** `undefined` for one that only exists in memory. */
  readonly file: StoredFile | undefined;
}

/** Whether the syncer of this data directory belongs to a closed pool, or to one that is being closed. */
export function hasPool(dataDir: string): boolean {
  return existsSync(join(dataDir, contentName));
}

/** Returns the key file if the rest of the membership is missing. */
export function findOrphanedKey(dataDir: string): readonly string[] {
  const file = join(dataDir, keyName);
  return existsSync(file) && !hasPool(dataDir) ? [file] : [];
}

/** Throws `pool.damaged` if a file is missing or damaged: without it, we do not know whom to trust. */
export function readPool(dataDir: string): StoredPool {
  const read = <Read>(name: string, parse: (text: string) => Read): Read => {
    const file = join(dataDir, name);
    try {
      return parse(readFileSync(file, 'utf8'));
    } catch (thrown) {
      const reason = errorMessage(thrown);
      throw new SyncerError('pool.damaged', { file, reason }, thrown);
    }
  };
  return {
    ...read(contentName, parseContent),
    key: read(keyName, readSiteKey),
    file: new StoredFile(join(dataDir, contentName)),
  };
}

function parseContent(text: string): Pick<StoredPool, 'content' | 'roster'> {
  const parsed = contentSchema.safeParse(JSON.parse(text));
  if (!parsed.success) throw new Error('it is incomplete');
  const content = parsed.data;
  const roster = new Roster(content.founder, content.statements);
  // The damaged statement may be an expulsion.
  if (roster.texts.length < content.statements.length) throw new Error('a signature is invalid');
  return { content, roster };
}

export function poolText(content: PoolContent): string {
  return `${JSON.stringify(content, undefined, 1)}\n`;
}

/** Stores a new membership. Throws `store.unwritable`, after which the previous one is unchanged. */
export function beginPool(dataDir: string, content: PoolContent, key: SiteKey): void {
  const keyFile = join(dataDir, keyName);
  const previous = existsSync(keyFile) ? readFileSync(keyFile, 'utf8') : undefined;
  // The key comes first, because a crash in between must not leave a membership without one.
  new StoredFile(keyFile).write(key.secret);
  try {
    new StoredFile(join(dataDir, contentName)).write(poolText(content));
  } catch (error) {
    if (previous === undefined) rmSync(keyFile);
    else new StoredFile(keyFile).save(previous);
    throw error;
  }
  rmSync(join(dataDir, joiningName), { force: true });
}

/** Deletes the membership and its key. */
export function leavePool(dataDir: string): void {
  for (const name of [contentName, keyName]) rmSync(join(dataDir, name), { force: true });
}

/**
 * Returns the key with which to present an invitation, given by its hash. It is stored first and used for every
 * attempt: the inviter accepts the same key again, so a crash or a full disk does not use up the invitation. Throws
 * `store.unwritable`.
 */
export function joiningKey(dataDir: string, invitation: string): SiteKey {
  const file = join(dataDir, joiningName);
  const head = `${invitation}\n`;
  try {
    const text = readFileSync(file, 'utf8');
    if (text.startsWith(head)) return readSiteKey(text.slice(head.length));
  } catch {
    // There was no earlier attempt, or its key is damaged.
  }
  const key = makeSiteKey();
  new StoredFile(file).write(head + key.secret);
  return key;
}
