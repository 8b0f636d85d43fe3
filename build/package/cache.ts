// Keeps binaries that are slow to download or build in the user's cache folder.

import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import path from 'node:path';

/**
 * Returns the cached file `name`. If there is none, `make` creates it in an empty folder and returns its path. An
 * interrupted `make` leaves nothing under that name.
 */
export async function cachedFile(
  name: string,
  make: (folder: string) => Promise<string> | string,
): Promise<string> {
  const base = process.env.XDG_CACHE_HOME ?? path.join(homedir(), '.cache');
  const file = path.join(base, 'servicecenter-syncer', name);
  if (existsSync(file)) return file;
  await mkdir(path.dirname(file), { recursive: true });
  const folder = await mkdtemp(`${file}.`);
  try {
    await rename(await make(folder), file);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
  return file;
}
