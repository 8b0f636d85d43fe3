// Everything from the machine itself: its name, its directories, and the files named in a configuration.

import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { stateRoot } from '../../proto/control/state-root.ts';
import { dataPath } from '../store/data-dir/table.ts';
import { goSyncerMachine } from './go-syncer/find.ts';
import type { Machine } from './input.ts';
import { sharesNamespace } from './migration.ts';
import { findRenamedNode, knownNode } from './node-name.ts';
import { knownName } from './site-name.ts';
import { homeDirectory } from '../../proto/system/home-directory.ts';

/** Returns the host name and the default directory for state on this platform. `enter` is called before a data directory is read. */
export function thisMachine(
  environment: Readonly<Record<string, string | undefined>>,
  enter: (dataDir: string) => void = () => undefined,
): Machine {
  const entered = (dataDir: string): string => {
    enter(dataDir);
    return dataDir;
  };
  const root = stateRoot(process.platform, homeDirectory(), environment);
  return {
    hostname: os.hostname(),
    id: machineId(),
    stateRoot: root,
    knownNode: (dataDir, facts) => knownNode(entered(dataDir), facts),
    renamedNode: (facts, registry) => findRenamedNode(root, facts, registry),
    knownName: (dataDir) => knownName(entered(dataDir)),
    sharesNamespace: (dataDir) => sharesNamespace(entered(dataDir)),
    home: homeDirectory(),
    keptSettings: (dataDir) => dataPath(entered(dataDir), 'settings.yaml'),
    goSyncer: goSyncerMachine(workingDirectory()),
  };
}

function workingDirectory(): string {
  try {
    return process.cwd();
  } catch {
    // It was deleted.
    return path.sep;
  }
}

/** Hashed, because machine-id(5) asks to keep it confidential. Empty on macOS, on Windows and in most containers. */
function machineId(): string {
  try {
    const id = readFileSync('/etc/machine-id', 'utf8').trim();
    return id === '' ? '' : hash('sha256', `syncer ${id}`, 'hex').slice(0, 16);
  } catch {
    return '';
  }
}
