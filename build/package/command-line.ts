// `bin/syncer` of a package: the command line on the package's own Node.

import { chmod, mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { PackageTarget } from './target.ts';

/** Found through links, so that /usr/bin/syncer can be one. */
const shell = `#!/bin/sh
# The command line of ServiceCenter Syncer, on the Node that its package brings.
resources=$(readlink -f -- "$0")
resources=\${resources%/*/*}
# The system's command names the version from afar that the service runs. The starter makes that link.
if { [ "$*" = --version ] || [ "$*" = -V ]; } && [ "$0" -ef /usr/bin/syncer ]; then
  running=$(readlink /var/cache/syncer/version | tr -cd '[:alnum:].+-')
  [ -z "$running" ] || exec echo "$running"
fi
entry=index.js
# The service may run a version that came from afar. Root never does, and the desktop program has its own updates.
if [ -n "$UPGRADE_PROGRAMS" ] && [ "$1" = daemon ] && [ "$(id -u)" -gt 0 ] && [ ! -e "$resources/app.asar" ]; then
  entry=starter.js
  # The starter hands these on, so that their preloads run only in the daemon.
  export UPGRADE_NODE_OPTIONS="$NODE_OPTIONS" NODE_OPTIONS=
fi
exec "$resources/node/node" "$resources/daemon/$entry" "$@"
`;

const batch = `@rem The command line of ServiceCenter Syncer, on the Node that its package brings.\r
@"%~dp0..\\node\\node.exe" "%~dp0..\\daemon\\index.js" %*\r
`;

/** Writes the starter below `resources`. */
export async function writeCommandLine(resources: string, target: PackageTarget): Promise<void> {
  const folder = path.join(resources, 'bin');
  await mkdir(folder, { recursive: true });
  if (target.platform === 'win32') {
    await writeFile(path.join(folder, 'syncer.cmd'), batch);
    return;
  }
  const file = path.join(folder, 'syncer');
  await writeFile(file, shell);
  await chmod(file, 0o755);
}
