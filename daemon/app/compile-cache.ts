// Node's own compile cache, in a private folder. Its default is in the temporary directory, where another user could
// plant code. Node checks each entry, and compiles a damaged one again.

import { hash } from 'node:crypto';
import { existsSync, lstatSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { enableCompileCache } from 'node:module';
import path from 'node:path';
import { servicePaths } from '../../proto/service/paths.ts';

/** Node deletes nothing, although each upgrade, and each start of an AppImage, brings other paths. */
const buildsKept = 3;

/** NODE_COMPILE_CACHE and NODE_DISABLE_COMPILE_CACHE take precedence. */
export function useCompileCache(entry: string, isDaemon: boolean): void {
  const { env, platform } = process;
  if ((env.NODE_COMPILE_CACHE ?? env.NODE_DISABLE_COMPILE_CACHE) !== undefined) return;
  // The home of the service's user is its data directory.
  if (!isDaemon && env.HOME === servicePaths()?.dataDirectory) return;
  try {
    const build = hash('sha256', `${entry} ${statSync(entry).mtimeMs}`, 'hex').slice(0, 12);
    const folder = openCacheFolder(cacheRoot(platform, env), build);
    if (folder === undefined) return;
    // A daemon sets flags of V8, which then rejects what a command has compiled, and the other way round.
    enableCompileCache(isDaemon ? folder : path.join(folder, 'commands'));
    // Worker threads only get it from here. The children of a command may be other users' programs.
    if (isDaemon) env.NODE_COMPILE_CACHE = folder;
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
  return uid === process.getuid() && (mode & 0o022) === 0 && isOwnPath(folder, uid);
}

/** Whoever owns a step of a path can make it a link to any folder. */
function isOwnPath(step: string, uid: number): boolean {
  const parent = path.dirname(step);
  return parent === step || ([0, uid].includes(lstatSync(step).uid) && isOwnPath(parent, uid));
}
