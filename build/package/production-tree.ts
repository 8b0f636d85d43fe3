// The npm packages that stay outside the daemon's bundle: the `dependencies` of package.json and theirs.
// They are copied without the files that a running program never opens.

import { existsSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import path from 'node:path';
import { readManifest } from './manifest.ts';
import { targetName, thisMachine, type PackageTarget } from './target.ts';

/** Packages that are only needed to compile. */
const buildOnly = /^(?:node-addon-api|undici-types|@types\/.*)$/;

/** Files that no package opens at run time. Licences stay; nested packages are copied on their own. */
const unused = /^node_modules$|\.(?:map|md|markdown|ts|mts|cts)$/i;
const licence = /^licen[cs]e/i;

/** The C and C++ sources of a package with prebuilt binaries. */
const nativeSources = /^(?:deps|src|binding\.gyp)$/;

/** Returns the path of SQLite's binary for `target`, below node_modules. */
export function sqliteAddon(target: PackageTarget): string {
  return `better-sqlite3/${prebuild(target)}`;
}

function prebuild(target: PackageTarget): string {
  return `prebuilds/${targetName(target)}.node`;
}

/** Returns the folders of the direct and indirect dependencies of a package. Throws if one is not installed. */
export async function productionPackages(root: string): Promise<readonly string[]> {
  const folders = new Set<string>();
  const visit = async (parent: string): Promise<void> => {
    const { dependencies = {} } = await readManifest(parent);
    for (const name of Object.keys(dependencies)) {
      if (buildOnly.test(name)) continue;
      const folder = findPackage(name, parent);
      if (folders.has(folder)) continue;
      folders.add(folder);
      await visit(folder);
    }
  };
  await visit(root);
  return [...folders];
}

/**
 * Copies the production packages of the checkout `root` to `destination` (a node_modules folder), nested as npm nested
 * them, with the native binaries for `target` only. Throws if a package has no binary for it.
 */
export async function copyProductionTree(
  root: string,
  destination: string,
  target: PackageTarget = thisMachine(),
): Promise<void> {
  const modules = path.join(root, 'node_modules');
  for (const folder of await productionPackages(root)) {
    await copyPackage(folder, path.join(destination, path.relative(modules, folder)), target);
  }
}

/** Resolves a package as Node does: in the nearest node_modules folder that has it. */
function findPackage(name: string, from: string): string {
  for (let folder = from; ; folder = path.dirname(folder)) {
    const candidate = path.join(folder, 'node_modules', name);
    if (existsSync(path.join(candidate, 'package.json'))) return candidate;
    if (folder === path.dirname(folder)) throw new Error(`${name} is not installed; run npm ci`);
  }
}

async function copyPackage(from: string, to: string, target: PackageTarget): Promise<void> {
  const isNative = existsSync(path.join(from, 'prebuilds'));
  if (isNative && !existsSync(path.join(from, prebuild(target)))) {
    throw new Error(`${from} has no ${prebuild(target)}, and packaging compiles nothing`);
  }
  const isWanted = (file: string): boolean => {
    const relative = path.relative(from, file).replaceAll(path.sep, '/');
    if (isNative && relative.startsWith('prebuilds/')) return relative === prebuild(target);
    if (isNative && nativeSources.test(relative)) return false;
    return licence.test(relative) || !unused.test(relative);
  };
  await cp(from, to, { recursive: true, filter: isWanted });
}
