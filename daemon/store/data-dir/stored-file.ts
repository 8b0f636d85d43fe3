// A small file that holds decisions, on a disk that may refuse it. The two kinds of change differ in order:
//
//   a grant         is written first, and takes effect only if that worked    `write`
//   a restriction   takes effect first, and is written as soon as possible    `save`, then `confirm`

import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { writeDataFile } from './files.ts';
import { dataPath, type DataFileName } from './table.ts';

export class StoredFile {
  readonly #dataDir: string;
  readonly #name: DataFileName;
  #unsaved: { readonly text: string; readonly reason: string } | undefined;

  constructor(dataDir: string, name: DataFileName) {
    this.#dataDir = dataDir;
    this.#name = name;
  }

  /** Why the file lacks something that is in force, if it does. */
  get writeError(): string | undefined {
    return this.#unsaved?.reason;
  }

  /** Throws `store.unwritable`, after which the file is unchanged. */
  write(text: string): void {
    const reason = this.#replace(text);
    if (reason !== undefined)
      throw new SyncerError('store.unwritable', { file: this.#file, reason });
  }

  /** Never throws: what the disk refuses waits for `retry`. */
  save(text: string): void {
    const reason = this.#replace(text);
    if (reason !== undefined) this.#unsaved = { text, reason };
  }

  retry(): void {
    if (this.#unsaved !== undefined) this.save(this.#unsaved.text);
  }

  /** Throws `store.not-durable` unless everything that was saved is on the disk. */
  confirm(): void {
    this.retry();
    const reason = this.writeError;
    if (reason !== undefined)
      throw new SyncerError('store.not-durable', { file: this.#file, reason });
  }

  get #file(): string {
    return dataPath(this.#dataDir, this.#name);
  }

  /** Returns the reason if it fails. */
  #replace(text: string): string | undefined {
    try {
      writeDataFile(this.#dataDir, this.#name, text);
    } catch (thrown) {
      return errorMessage(thrown);
    }
    this.#unsaved = undefined;
    return undefined;
  }
}
