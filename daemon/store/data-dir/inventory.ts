// Lists a data directory for the support bundle. It includes no content, because several files have keys.

import { lstatSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { errorCode } from '../../../proto/error-message.ts';
import { parseJson, type JsonFileName } from './json.ts';
import { schemas } from './schemas.ts';
import { declarationOf, type DataFile } from './table.ts';

interface Entry extends Pick<DataFile, 'owner'> {
  readonly name: string;
  readonly bytes: number;
  readonly modified: Date;
  /** `ok`, `damaged` or the system's error code. Only for files with a schema. */
  readonly state?: string;
}

/** Leaves out the files that people keep there. */
export function inventoryOf(dataDir: string): readonly Entry[] {
  return readdirSync(dataDir)
    .sort()
    .flatMap((name) => {
      const file = path.join(dataDir, name);
      const declared = declarationOf(name);
      const found = lstatSync(file, { throwIfNoEntry: false });
      if (declared === undefined || found === undefined) return [];
      const entry = { name, owner: declared.owner, bytes: found.size, modified: found.mtime };
      return name in schemas ? { ...entry, state: stateOf(file, name as JsonFileName) } : entry;
    });
}

/** Not with `readJson`, which may set the file aside. */
function stateOf(file: string, name: JsonFileName): string {
  try {
    parseJson(name, readFileSync(file, 'utf8'));
    return 'ok';
  } catch (thrown) {
    // The message of a syntax error quotes the content.
    return errorCode(thrown) ?? 'damaged';
  }
}
