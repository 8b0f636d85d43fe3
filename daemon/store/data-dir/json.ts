// Reads and writes the files that have a schema.

import type { z } from 'zod';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { readDataFile, writeDataFile } from './files.ts';
import { schemas } from './schemas.ts';

export type JsonFileName = keyof typeof schemas;
export type ContentOf<Name extends JsonFileName> = z.output<(typeof schemas)[Name]>;

/** Throws if the text is not in the format of that file. */
export function parseJson<Name extends JsonFileName>(name: Name, text: string): ContentOf<Name> {
  const parsed = schemas[name].safeParse(JSON.parse(text));
  if (!parsed.success) throw new Error('it is incomplete', { cause: parsed.error });
  return parsed.data as ContentOf<Name>;
}

/** `readDataFile` with the schema of the file. */
export function readJson<Name extends JsonFileName>(
  dataDir: string,
  name: Name,
  onSetAside?: (aside: string) => void,
): ContentOf<Name> | undefined {
  return readDataFile(dataDir, name, (text) => parseJson(name, text), onSetAside);
}

/** Throws `data-dir.unusable`. */
export function writeJson<Name extends JsonFileName>(
  dataDir: string,
  name: Name,
  content: ContentOf<Name>,
): void {
  try {
    writeDataFile(dataDir, name, `${JSON.stringify(content)}\n`);
  } catch (thrown) {
    const reason = errorMessage(thrown);
    throw new SyncerError('data-dir.unusable', { directory: dataDir, reason }, thrown);
  }
}
