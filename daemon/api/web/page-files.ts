// Reads the built page into memory at start. Only these files are served, so no request path can reach
// files outside the folder.

import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { SyncerError } from '../../../proto/errors.ts';

export interface PageFile {
  readonly type: string;
  readonly bytes: Buffer;
  /** The content never changes, because the file name contains its hash. */
  readonly immutable: boolean;
}

/** Maps URL paths, such as `/` and `/assets/index-1a2b.js`, to files. */
export type PageFiles = ReadonlyMap<string, PageFile>;

/** Size limit of the page. The built page has about 7 MiB with its manual. */
const maxPageBytes = 64 * 1024 * 1024;

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.ico': 'image/x-icon',
  '.woff2': 'font/woff2',
};

/**
 * Returns the directory of the built page: `dist/renderer` for the sources and `dist/daemon`, or `renderer`
 * next to `daemon` in a package. Throws `ui.not-built`.
 */
export function findPage(from: string = import.meta.url): string {
  // Relative to `daemon/api/web/`, `dist/daemon/` and its chunks, and `resources/daemon/` in a package.
  const folders = ['../../../dist/renderer/', '../renderer/', '../../renderer/'];
  const candidates = folders.map((address) => fileURLToPath(new URL(address, from)));
  const found = candidates.find((directory) => isBuilt(directory));
  if (found !== undefined) return found;
  throw new SyncerError('ui.not-built', { directory: candidates[0] ?? from });
}

/** Returns the files of the page. Throws `ui.not-built`. */
export function readPage(directory: string): PageFiles {
  if (!isBuilt(directory)) throw new SyncerError('ui.not-built', { directory });
  const files = new Map<string, PageFile>();
  let total = 0;
  for (const entry of readdirSync(directory, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = path.join(entry.parentPath, entry.name);
    const type = types[path.extname(entry.name)];
    // Skips source maps and similar files.
    if (type === undefined) continue;
    total += statSync(file).size;
    if (total > maxPageBytes) throw new SyncerError('ui.not-built', { directory });
    const name = `/${path.relative(directory, file).replaceAll(path.sep, '/')}`;
    const immutable = name.startsWith('/assets/');
    files.set(name === '/index.html' ? '/' : name, { type, bytes: readFileSync(file), immutable });
  }
  return files;
}

/** Returns whether the directory has a built page. The `index.html` of the sources refers to a `.ts` file. */
function isBuilt(directory: string): boolean {
  try {
    return !readFileSync(path.join(directory, 'index.html'), 'utf8').includes('.ts"');
  } catch {
    return false;
  }
}
