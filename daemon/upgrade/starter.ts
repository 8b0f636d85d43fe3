// The entry of the system service, always from the installed package: it tries a new version once, and otherwise becomes the
// confirmed one, or the package's own daemon.

import path from 'node:path';
import {
  commandOf,
  execProgram,
  packageVariable,
  ProgramFolder,
  programsVariable,
} from './program-folder.ts';
import { runTrial } from './trial.ts';

const args = process.argv.slice(2);
const installed = (process.env[packageVariable] = path.dirname(import.meta.dirname));
const folder = new ProgramFolder(process.env[programsVariable] ?? '', installed);

const version = takeAttempt();
if (version === undefined) execProgram(folder.current() ?? installed, args);
else process.exit(await runTrial(folder, [...commandOf(folder.at(version)), ...args]));

/** The attempt is used up first, so that going back needs no write, not even after a power cut. */
function takeAttempt(): string | undefined {
  try {
    folder.move('next', 'tried');
    return folder.versionAt('tried');
  } catch {
    return undefined;
  }
}
