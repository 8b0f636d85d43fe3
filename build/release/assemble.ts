// Completes the folder of a release: checks that every package is there, and adds update files and checksums.

import { readdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { checksum } from '../package/checksum.ts';
import { desktopPackages, writeUpdateInfo } from '../package/update-info.ts';

const checksumFile = 'SHA256SUMS';

export function sbomName(version: string): string {
  return `servicecenter-syncer-${version}.cdx.json`;
}

export function chartName(version: string): string {
  return `servicecenter-syncer-chart-${version}.tgz`;
}

/** Returns the names of the files that the workflow must deliver. */
export function releaseFiles(version: string): readonly string[] {
  return [
    ...desktopPackages(version),
    `servicecenter-syncer-headless-${version}-linux-amd64.deb`,
    `servicecenter-syncer-headless-${version}-linux-arm64.deb`,
    `servicecenter-syncer-server-${version}-linux-x64.run`,
    `servicecenter-syncer-server-${version}-linux-arm64.run`,
    `servicecenter-syncer-${version}-oci.tar`,
    `servicecenter-syncer-${version}.tgz`,
    chartName(version),
    sbomName(version),
  ];
}

/** Returns the names of all files of the release. Throws if one is missing, or if the folder has others. */
export async function assemble(folder: string, version: string): Promise<readonly string[]> {
  const wanted = releaseFiles(version);
  const present = await readdir(folder);
  const missing = wanted.filter((name) => !present.includes(name));
  if (missing.length > 0) throw new Error(`${folder} lacks ${missing.join(', ')}`);

  const updateFiles = (await writeUpdateInfo(folder, version)).map((file) => path.basename(file));
  const names = [...wanted, ...updateFiles].sort();
  const stray = present.filter((name) => !names.includes(name) && name !== checksumFile);
  if (stray.length > 0) {
    throw new Error(`${folder} has files that are no part of a release: ${stray.join(', ')}`);
  }
  const lines: string[] = [];
  for (const name of names) lines.push(`${await checksum(path.join(folder, name))}  ${name}\n`);
  await writeFile(path.join(folder, checksumFile), lines.join(''));
  return [...names, checksumFile];
}
