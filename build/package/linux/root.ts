// What a Debian package puts outside of the application's folder: command, service, its user and settings,
// completions, manual pages, copyright.

import { chmod, cp, mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { gzipSync } from 'node:zlib';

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

export async function writeLinuxRoot(input: LinuxRootInput): Promise<void> {
  const { name, resources, desktop, root, share, destination } = input;
  const at = async (file: string): Promise<string> => {
    const place = path.join(destination, file);
    await mkdir(path.dirname(place), { recursive: true });
    return place;
  };
  const source = (file: string): string => path.join(root, 'build/package/linux', file);
  await symlink(`${resources}/bin/syncer`, await at('usr/bin/syncer'));
  if (desktop !== undefined) await symlink(desktop, await at('usr/bin/servicecenter-syncer'));
  for (const unit of ['syncer.service', 'syncer-cleanup.service']) {
    await cp(source(unit), await at(`usr/lib/systemd/system/${unit}`));
  }
  await cp(source('end-processes.sh'), await at('usr/lib/syncer/end-processes.sh'));
  await cp(source('sysusers.conf'), await at('usr/lib/sysusers.d/syncer.conf'));
  await cp(source('syncer.yaml'), await at('etc/syncer/syncer.yaml'));
  await cp(share, await at('usr/share'), { recursive: true });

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
