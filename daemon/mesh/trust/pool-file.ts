// What a syncer stores of its closed pool in the data directory: `pool.key`, its secret, and `pool.json`, which holds
// the gossip keys and is private, too.

import { existsSync } from 'node:fs';
import { SyncerError } from '../../../proto/errors.ts';
import { hasDataFile, readDataFile, removeDataFile } from '../../store/data-dir/files.ts';
import { parseJson, type ContentOf } from '../../store/data-dir/json.ts';
import { StoredFile } from '../../store/data-dir/stored-file.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import { Roster } from './roster.ts';
import { makeSiteKey, readSiteKey, type SiteKey } from './site-key.ts';

export type PoolContent = ContentOf<'pool.json'>;
export type PoolKey = PoolContent['keys'][number];
export type Neighbour = PoolContent['neighbours'][number];
export type StoredInvitation = PoolContent['invitations'][number];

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
  return hasDataFile(dataDir, 'pool.json');
}

/** Returns the key file if the rest of the membership is missing. */
export function findOrphanedKey(dataDir: string): readonly string[] {
  const file = dataPath(dataDir, 'pool.key');
  return existsSync(file) && !hasPool(dataDir) ? [file] : [];
}

/** Throws `pool.damaged` if a file is missing or damaged: without it, we do not know whom to trust. */
export function readPool(dataDir: string): StoredPool {
  const read = <Read>(name: 'pool.json' | 'pool.key', parse: (text: string) => Read): Read => {
    const found = readDataFile(dataDir, name, parse);
    if (found !== undefined) return found;
    throw new SyncerError('pool.damaged', {
      file: dataPath(dataDir, name),
      reason: 'it is missing',
    });
  };
  const { content, roster } = read('pool.json', parseContent);
  const key = readJoiningKey(dataDir, content.site) ?? read('pool.key', readSiteKey);
  if ((roster.admissionOf(key.id)?.site ?? content.site) !== content.site) {
    const reason = 'the key belongs to another site';
    throw new SyncerError('pool.damaged', { file: dataPath(dataDir, 'pool.json'), reason });
  }
  return { content, roster, key, file: new StoredFile(dataDir, 'pool.json') };
}

function parseContent(text: string): Pick<StoredPool, 'content' | 'roster'> {
  const content = parseJson('pool.json', text);
  const roster = new Roster(content.founder, content.statements);
  // The damaged statement may be an expulsion.
  if (roster.texts.length < content.statements.length) throw new Error('a signature is invalid');
  return { content, roster };
}

export function poolText(content: PoolContent): string {
  return JSON.stringify(content);
}

/** Stores a new membership. Throws `store.unwritable`, after which the previous one is unchanged. */
export function beginPool(dataDir: string, content: PoolContent, key: SiteKey): void {
  const previous = readDataFile(dataDir, 'pool.key', (text) => text);
  // The key comes first, because a crash in between must not leave a membership without one.
  new StoredFile(dataDir, 'pool.key').write(key.secret);
  try {
    new StoredFile(dataDir, 'pool.json').write(poolText(content));
  } catch (error) {
    if (previous === undefined) removeDataFile(dataDir, 'pool.key');
    else new StoredFile(dataDir, 'pool.key').save(previous);
    throw error;
  }
  removeDataFile(dataDir, 'pool.joining');
}

/** Deletes the membership and its key. */
export function leavePool(dataDir: string): void {
  removeDataFile(dataDir, 'pool.json');
  removeDataFile(dataDir, 'pool.key');
}

/**
 * Returns the key for an invitation, given by its hash, or for a new name. It is stored first and used for every
 * attempt: the inviter accepts the same key again, so a crash or a full disk does not use up the invitation. Throws
 * `store.unwritable`.
 */
export function joiningKey(dataDir: string, purpose: string): SiteKey {
  const earlier = readJoiningKey(dataDir, purpose);
  if (earlier !== undefined) return earlier;
  const key = makeSiteKey();
  new StoredFile(dataDir, 'pool.joining').write(`${purpose}\n${key.secret}`);
  return key;
}

function readJoiningKey(dataDir: string, purpose: string): SiteKey | undefined {
  const head = `${purpose}\n`;
  return readDataFile(dataDir, 'pool.joining', (text) =>
    text.startsWith(head) ? readSiteKey(text.slice(head.length)) : undefined,
  );
}

/** A rename takes effect with one write, that of `pool.json`. This moves its key to `pool.key` afterwards. */
export function completeRename(dataDir: string, site: string): void {
  const key = readJoiningKey(dataDir, site);
  if (key === undefined) return;
  const file = new StoredFile(dataDir, 'pool.key');
  file.save(key.secret);
  if (file.writeError === undefined) removeDataFile(dataDir, 'pool.joining');
}
