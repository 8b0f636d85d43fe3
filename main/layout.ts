// The paths of the program's parts. In a checkout they are all in dist/. In a package, the daemon is
// outside the archive, because it runs in a separate process.

import { createRequire } from 'node:module';
import path from 'node:path';

export interface Layout {
  readonly page: string;
  readonly manual: string;
  readonly preload: string;
  readonly trayIcons: string;
  readonly windowIcon: string;
  readonly daemonEntry: string;
  /** Runs the daemon. */
  readonly node: string;
  /** Names the publisher's update feed, if it exists. */
  readonly updateConfig: string;
  /** The folder with the server file of this version. In a checkout, it is built there when it is needed. */
  readonly serverFiles: string;
  /** Of this product. */
  readonly license: string;
}

const nodeName = process.platform === 'win32' ? 'node.exe' : 'node';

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
    node: packaged ? path.join(resources, 'node', nodeName) : installedNode(),
    updateConfig: packaged
      ? path.join(resources, 'app-update.yml')
      : path.join(folder, 'dev-app-update.yml'),
    serverFiles: packaged ? path.join(resources, 'server') : path.join(folder, '..', 'package'),
    license: packaged ? path.join(resources, 'LICENSE') : path.join(folder, '..', '..', 'LICENSE'),
  };
}

/** Returns the Node of SYNCER_NODE_BINARY, the one that npm installed, or `node` of the path. */
function installedNode(): string {
  const named = process.env.SYNCER_NODE_BINARY ?? '';
  if (named !== '') return named;
  const system = `${process.platform === 'win32' ? 'win' : process.platform}-${process.arch}`;
  for (const name of ['node', `node-${system}`, `node-bin-${system}`]) {
    try {
      const folder = path.dirname(createRequire(__filename).resolve(`${name}/package.json`));
      return path.join(folder, 'bin', nodeName);
    } catch {
      // This package is not installed.
    }
  }
  return 'node';
}
