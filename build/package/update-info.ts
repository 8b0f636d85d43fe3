// Writes the latest*.yml files that electron-updater reads from a feed. electron-builder writes them only for a build
// with a feed, and only for the packages of one run; but a policy can name a feed for any build, and the two Macs that
// build a release share one latest-mac.yml.

import { readdir, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { stringify } from 'yaml';
import { checksum } from './checksum.ts';

/** The endings of the packages that each file lists. macOS updates from the zip; the dmg is for people. */
const listed: Readonly<Record<string, readonly string[]>> = {
  'latest.yml': ['win-x64.exe'],
  'latest-mac.yml': ['mac-x64.zip', 'mac-arm64.zip', 'mac-x64.dmg', 'mac-arm64.dmg'],
  'latest-linux.yml': ['linux-x86_64.AppImage', 'linux-amd64.deb'],
  'latest-linux-arm64.yml': ['linux-arm64.AppImage', 'linux-arm64.deb'],
};

/** Returns the names of the desktop packages of a complete release. */
export function desktopPackages(version: string): readonly string[] {
  return Object.values(listed).flatMap((endings) => fileNames(endings, version));
}

/** Describes the desktop packages of `version` that are in `folder`. Returns the files that it wrote. */
export async function writeUpdateInfo(folder: string, version: string): Promise<readonly string[]> {
  const present = new Set(await readdir(folder));
  const written: string[] = [];
  for (const [name, endings] of Object.entries(listed)) {
    const packages = fileNames(endings, version).filter((file) => present.has(file));
    if (packages.length === 0) continue;
    const files = await Promise.all(
      packages.map(async (url) => ({
        url,
        sha512: await checksum(path.join(folder, url), 'sha512', 'base64'),
        size: (await stat(path.join(folder, url))).size,
      })),
    );
    const info = { version, files, releaseDate: new Date().toISOString() };
    // The updater's parser knows YAML 1.1, which would read an unquoted date as a Date.
    await writeFile(path.join(folder, name), stringify(info, { version: '1.1' }));
    written.push(path.join(folder, name));
  }
  return written;
}

function fileNames(endings: readonly string[], version: string): readonly string[] {
  return endings.map((ending) => `servicecenter-syncer-${version}-${ending}`);
}
