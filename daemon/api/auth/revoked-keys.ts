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
