// Reasons to skip a test because a program is not installed. In CI such a skip fails the run, unless the run has
// declared that program in TEST_MAY_LACK (build/skip-reporter.ts).

import { existsSync } from 'node:fs';
import path from 'node:path';

/** Returns the reason, in the form that `missingPrograms` recognises. `name` is one word. */
export function missingProgram(name: string, remedy: string): string {
  return `${name} is missing: ${remedy}`;
}

/** Returns the names of the programs that a reason blames. */
export function missingPrograms(reason: string): readonly string[] {
  return [...reason.matchAll(/([\w-]+) is missing: /g)].flatMap(([, name]) => name ?? []);
}

/** Returns the reason to skip if `command` is not on the PATH. */
export function missingCommand(command: string, remedy: string): string | undefined {
  return isOnPath(command) ? undefined : missingProgram(command, remedy);
}

export function isOnPath(command: string): boolean {
  const file = process.platform === 'win32' ? `${command}.exe` : command;
  const folders = (process.env.PATH ?? '').split(path.delimiter);
  return folders.some((folder) => existsSync(path.join(folder, file)));
}

/** Returns the path in a variable, if it is set. A wrong path throws, because skipping would hide the mistake. */
export function pathFrom(variable: string): string | undefined {
  const named = process.env[variable] ?? '';
  if (named === '') return undefined;
  if (!existsSync(named)) throw new Error(`${variable} is '${named}', which does not exist`);
  return named;
}

/** Returns what the title of a group ends with, so that the report can say why it was skipped. */
export function skipNote(reason: string | undefined): string {
  return reason === undefined ? '' : ` (skipped: ${reason})`;
}
