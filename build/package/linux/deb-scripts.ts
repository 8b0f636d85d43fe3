// The maintainer scripts of the Debian packages, put together from what both do and what only the desktop's does.

import { chmod, mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';

const scripts = [
  {
    name: 'after-install.sh',
    beginning: '#!/bin/sh\nset -e\n\n[ "$1" = configure ] || exit 0\n',
    desktopParts: ['desktop-after-install.sh', 'after-install.sh', 'desktop-access.sh'],
  },
  {
    name: 'after-remove.sh',
    beginning: '#!/bin/sh\nset -e\n',
    desktopParts: ['desktop-after-remove.sh', 'after-remove.sh'],
  },
];

/** Writes after-install.sh and after-remove.sh into `folder`. `root`: the repository. */
export async function writeDebScripts(
  root: string,
  folder: string,
  kind: 'desktop' | 'headless',
): Promise<void> {
  await mkdir(folder, { recursive: true });
  for (const { name, beginning, desktopParts } of scripts) {
    const parts = kind === 'desktop' ? desktopParts : [name];
    const texts = await Promise.all(
      parts.map((part) => readFile(path.join(root, 'build/package/linux', part), 'utf8')),
    );
    const file = path.join(folder, name);
    await writeFile(file, [beginning, ...texts].join('\n'));
    await chmod(file, 0o755);
  }
}
