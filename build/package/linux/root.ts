// What a package for Linux puts outside of the application's folder.

import { chmod, cp, mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { gzipSync } from 'node:zlib';

/** The folder of the program on a machine without a desktop. */
export const headlessFolder = '/usr/lib/servicecenter-syncer';

/** Where each file of this folder is installed. */
const serviceFiles = {
  'syncer.service': 'usr/lib/systemd/system/syncer.service',
  'syncer-cleanup.service': 'usr/lib/systemd/system/syncer-cleanup.service',
  'end-processes.sh': 'usr/lib/syncer/end-processes.sh',
  'sysusers.conf': 'usr/lib/sysusers.d/syncer.conf',
  'syncer.yaml': 'etc/syncer/syncer.yaml',
};

export interface LinuxRootInput {
  /** The package's name. */
  readonly name: string;
  /** Where the application lies once it is installed. */
  readonly resources: string;
  /** The program with a window, where there is one. */
  readonly desktop?: string;
  /** The repository. */
  readonly root: string;
  /** Completions and manual pages (shell-files.ts). */
  readonly share: string;
  /** The folder that stands for `/`. */
  readonly destination: string;
}

/** Writes the service, its user and settings, completions and manual pages. There is no link, so any system can. */
export async function writeServiceFiles(
  input: Pick<LinuxRootInput, 'root' | 'share' | 'destination'>,
): Promise<void> {
  const { root, share, destination } = input;
  for (const [file, place] of Object.entries(serviceFiles)) {
    await cp(path.join(root, 'build/package/linux', file), path.join(destination, place));
  }
  await cp(share, path.join(destination, 'usr/share'), { recursive: true });
}

/** Writes the service files, and the commands and documents of a Debian package. */
export async function writeLinuxRoot(input: LinuxRootInput): Promise<void> {
  const { name, resources, desktop, root, destination } = input;
  const at = async (file: string): Promise<string> => {
    const place = path.join(destination, file);
    await mkdir(path.dirname(place), { recursive: true });
    return place;
  };
  await writeServiceFiles(input);
  await symlink(`${resources}/bin/syncer`, await at('usr/bin/syncer'));
  if (desktop !== undefined) await symlink(desktop, await at('usr/bin/servicecenter-syncer'));

  const documents = `usr/share/doc/${name}`;
  const changes = await readFile(path.join(root, 'CHANGELOG.md'));
  await writeFile(await at(`${documents}/changelog.gz`), gzipSync(changes, { level: 9 }));
  await writeFile(await at(`${documents}/copyright`), copyright);
  await chmod(path.join(destination, 'etc/syncer/syncer.yaml'), 0o640);
}

/** Debian's machine-readable form. */
const copyright = `Format: https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/
Upstream-Name: ServiceCenter Syncer

Files: *
Copyright: the authors of ServiceCenter Syncer
License: Apache-2.0
 On Debian systems the text of the licence is in /usr/share/common-licenses/Apache-2.0.
Comment: The licences of Electron and Chromium lie beside the program that has a window, those of npm
 packages in daemon/node_modules.
`;
