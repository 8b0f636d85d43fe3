// The entry of the system service, always from the installed package: it tries a new version once, and otherwise becomes the
// confirmed one, or the package's own daemon.

import { rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import {
  commandOf,
  execProgram,
  packageVariable,
  ProgramFolder,
  programsVariable,
} from './program-folder.ts';
import { runTrial } from './trial.ts';

process.env.NODE_OPTIONS = process.env.UPGRADE_NODE_OPTIONS ?? process.env.NODE_OPTIONS ?? '';
const args = process.argv.slice(2);
const installed = (process.env[packageVariable] = path.dirname(import.meta.dirname));
const folder = new ProgramFolder(process.env[programsVariable] ?? '', installed);

const version = takeAttempt();
if (version === undefined) {
  const current = folder.current();
  publishVersion(current);
  execProgram(current ?? installed, args);
}
publishVersion(folder.at(version));
const exitCode = await runTrial(folder, [...commandOf(folder.at(version)), ...args]);
publishVersion(folder.current());
process.exit(exitCode);

/** For `syncer --version` (build/package/command-line.ts). Other users cannot look into the data directory, but into the cache. */
function publishVersion(program: string | undefined): void {
  const cache = process.env.CACHE_DIRECTORY;
  if (cache === undefined) return;
  try {
    const link = path.join(cache, 'version');
    rmSync(link, { force: true });
    if (program !== undefined) symlinkSync(path.basename(program), link);
  } catch {
    // A full disk must not keep the service from starting.
  }
}

/** The attempt is used up first, so that going back needs no write, not even after a power cut. */
function takeAttempt(): string | undefined {
  try {
    folder.move('next', 'tried');
    return folder.versionAt('tried');
  } catch {
    return undefined;
  }
}
