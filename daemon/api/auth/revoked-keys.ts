// The second copy of the revoked upgrade keys. A lost token admits nobody, but a key stays pinned outside the data directory,
// so its revocation must outlast tokens.json.

import { hasDataFile } from '../../store/data-dir/files.ts';
import { readJson, type ContentOf } from '../../store/data-dir/json.ts';
import { StoredFile } from '../../store/data-dir/stored-file.ts';

export class RevokedKeys {
  readonly file: StoredFile;
  /** Whether this start has found no copy, as in an empty data directory. */
  readonly isNew: boolean;
  #content: ContentOf<'revoked-keys.json'>;

  constructor(dataDir: string, areTokensDamaged: boolean) {
    const found = readJson(dataDir, 'revoked-keys.json');
    this.file = new StoredFile(dataDir, 'revoked-keys.json');
    this.isNew = !hasDataFile(dataDir, 'revoked-keys.json');
    this.#content = found ?? { keys: [], isIncomplete: areTokensDamaged || !this.isNew };
    if (found === undefined) this.#save({});
  }

  get keys(): readonly string[] {
    return this.#content.keys;
  }

  set keys(keys: readonly string[]) {
    // A key is never taken off the list.
    if (keys.length > this.keys.length) this.#save({ keys: [...keys] });
  }

  /** Whether revocations may have been lost, so that no pinned key counts. */
  get isIncomplete(): boolean {
    return this.#content.isIncomplete;
  }

  set isIncomplete(isIncomplete: boolean) {
    if (isIncomplete !== this.isIncomplete) this.#save({ isIncomplete });
  }

  #save(changes: Partial<ContentOf<'revoked-keys.json'>>): void {
    this.#content = { ...this.#content, ...changes };
    this.file.save(`${JSON.stringify(this.#content)}\n`);
  }
}

// A manager may be a thief, so its revocation of the key in a recovery file ends when that file is used. Such a term is a
// further entry, `KEY until USE,USE`: a version that does not know it keeps the key revoked.

/** Returns the entries to add. No term ends a revocation that had none. */
export function revocationOf(
  entries: readonly string[],
  key: string,
  until: readonly string[],
): readonly string[] {
  const hasTerms = termsOf(entries, key).length > 0;
  const isForGood = until.length === 0 || (entries.includes(key) && !hasTerms);
  if (isForGood && !hasTerms) return [key];
  return [key, `${key} until ${isForGood ? 'never' : until.join()}`];
}

/** Returns the keys that are revoked after these uses of recovery files. */
export function stillRevoked(entries: readonly string[], uses: readonly string[]): string[] {
  const hasEnded = (term: readonly string[]): boolean => term.some((use) => uses.includes(use));
  return entries.filter((key) => {
    const terms = termsOf(entries, key);
    return terms.length === 0 || !terms.every(hasEnded);
  });
}

function termsOf(entries: readonly string[], key: string): readonly (readonly string[])[] {
  const head = `${key} until `;
  return entries
    .filter((one) => one.startsWith(head))
    .map((one) => one.slice(head.length).split(','));
}
