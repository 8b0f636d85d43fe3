// Node's own compile cache, in a private folder. Its default is in the temporary directory, where another user could
// plant code. Node checks each entry, and compiles a damaged one again.

import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { enableCompileCache } from 'node:module';
import path from 'node:path';

/** Node deletes nothing, although each upgrade, and each start of an AppImage, brings other paths. */
const buildsKept = 3;

/** NODE_COMPILE_CACHE and NODE_DISABLE_COMPILE_CACHE take precedence. */
export function useCompileCache(entry: string): void {
  const { env, platform } = process;
  if ((env.NODE_COMPILE_CACHE ?? env.NODE_DISABLE_COMPILE_CACHE) !== undefined) return;
  try {
    const build = hash('sha256', `${entry} ${statSync(entry).mtimeMs}`, 'hex').slice(0, 12);
    const folder = openCacheFolder(cacheRoot(platform, env), build);
    if (folder === undefined) return;
    enableCompileCache(folder);
    // Worker threads only get it from here.
    env.NODE_COMPILE_CACHE = folder;
  } catch {
    // On a full or read-only disk, the start only takes longer.
  }
}

/** Returns the folder for one build, or `undefined` if somebody else could write to it. */
export function openCacheFolder(root: string, build: string): string | undefined {
  if (!path.isAbsolute(root) || !isPrivate(root)) return undefined;
  const folder = path.join(root, build);
  if (mkdirSync(folder, { recursive: true, mode: 0o700 }) === undefined) return folder;
  const outdated = readdirSync(root)
    .filter((name) => name !== build)
    .map((name) => path.join(root, name))
    .sort((one, other) => statSync(other).mtimeMs - statSync(one).mtimeMs)
    .slice(buildsKept - 1);
  for (const each of outdated) rmSync(each, { recursive: true, force: true });
  return folder;
}

/** It is relative if the variables name no place. */
function cacheRoot(platform: NodeJS.Platform, environment: NodeJS.ProcessEnv): string {
  const { CACHE_DIRECTORY, XDG_CACHE_HOME, LOCALAPPDATA = '', HOME = '' } = environment;
  const inHome = path.join(HOME, platform === 'darwin' ? 'Library/Caches' : '.cache');
  const base = platform === 'win32' ? LOCALAPPDATA : (CACHE_DIRECTORY ?? XDG_CACHE_HOME ?? inHome);
  return path.join(base, 'syncer-compile-cache');
}

/** A missing folder is judged by its parent. Under sudo, HOME may be that of another user. */
function isPrivate(folder: string): boolean {
  if (process.getuid === undefined) return true;
  if (!existsSync(folder)) return isPrivate(path.dirname(folder));
  const { uid, mode } = statSync(folder);
  return uid === process.getuid() && (mode & 0o022) === 0;
}
