import path from 'node:path';
import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import { replaceFile } from '../../proto/replace-file.ts';

/** Replaces a small file in the data directory. Throws `data-dir.unusable`. */
export function writeJson(dataDir: string, name: string, content: object): void {
  try {
    replaceFile(path.join(dataDir, name), `${JSON.stringify(content)}\n`);
  } catch (thrown) {
    const reason = errorMessage(thrown);
    throw new SyncerError('data-dir.unusable', { directory: dataDir, reason }, thrown);
  }
}
