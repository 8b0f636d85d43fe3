// After an upgrade from afar, only that version understands all settings. Its files belong to the service's user, so no other
// user runs them.

import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { servicePaths } from '../../../proto/service/paths.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import { execProgram, ProgramFolder, runningProgram } from '../../upgrade/program-folder.ts';

/** Does not return if this process is the service's user, and that has a newer version than this package. */
export function followUpgrade(args: readonly string[]): void {
  const current = confirmedProgram();
  if (current !== undefined) execProgram(current, args);
}

function confirmedProgram(): string | undefined {
  try {
    const programs = dataPath(servicePaths()?.dataDirectory ?? '', 'programs');
    const { uid } = statSync(programs);
    if (uid === 0 || uid !== process.getuid?.()) return undefined;
    const folder = new ProgramFolder(programs, runningProgram());
    // After going back to the package, `current` leads to this very program.
    return folder.versionAt('current') === basename(folder.path) ? undefined : folder.current();
  } catch {
    // Most machines have had no such upgrade, and a checkout is no package.
    return undefined;
  }
}
