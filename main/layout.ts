// The paths of the program's parts. In a checkout they are all in dist/. In a package, the daemon is
// outside the archive, because it runs in a separate process.

import path from 'node:path';

export interface Layout {
  readonly page: string;
  readonly manual: string;
  readonly preload: string;
  readonly trayIcons: string;
  readonly windowIcon: string;
  readonly daemonEntry: string;
  /** Preloaded into a daemon that runs on plain Node (daemon/follow-parent.ts). */
  readonly followParent: string;
  /** Loads the daemon in a utility process (daemon/utility-host.ts). */
  readonly utilityHost: string;
  /** Names the publisher's update feed, if it exists. */
  readonly updateConfig: string;
  /** The folder with the server file of this version. In a checkout, it is built there when it is needed. */
  readonly serverFiles: string;
  /** Of this product. */
  readonly license: string;
}

/** Returns the layout; `folder` is that of the built main script (dist/main). */
export function layoutOf(folder: string, packaged: boolean, resources: string): Layout {
  return {
    page: path.join(folder, '..', 'renderer'),
    manual: path.join(folder, 'manual'),
    preload: path.join(folder, 'preload.cjs'),
    trayIcons: path.join(folder, 'tray'),
    windowIcon: path.join(folder, 'icon.png'),
    daemonEntry: packaged
      ? path.join(resources, 'daemon', 'index.js')
      : path.join(folder, '..', 'daemon', 'index.js'),
    followParent: path.join(folder, 'follow-parent.mjs'),
    utilityHost: path.join(folder, 'utility-host.cjs'),
    updateConfig: packaged
      ? path.join(resources, 'app-update.yml')
      : path.join(folder, 'dev-app-update.yml'),
    serverFiles: packaged ? path.join(resources, 'server') : path.join(folder, '..', 'package'),
    license: packaged ? path.join(resources, 'LICENSE') : path.join(folder, '..', '..', 'LICENSE'),
  };
}
