// Finds the test files of a suite, and the suites that a change calls for. Paths are below the root, with slashes.

import { globSync } from 'node:fs';
import path from 'node:path';
import { suites } from './table.ts';

const root = path.join(import.meta.dirname, '..', '..');

/** Returns the files and folders that match. */
export function find(globs: readonly string[]): string[] {
  return globSync(globs, { cwd: root }).map((file) => file.replaceAll(path.sep, '/'));
}

let suiteByFile: ReadonlyMap<string, string> | undefined;

/** Returns the suite of a test file. Other files belong to the suite of the tests beside them. */
export function suiteOf(file: string): string | undefined {
  suiteByFile ??= new Map(
    Object.entries(suites)
      .toReversed()
      .flatMap(([name, { tests }]) => find(tests).map((test) => [test, name] as const)),
  );
  return suiteByFile.get(file);
}

/** Whether `glob` matches the file or one of its folders. */
export function covers(glob: string, file: string): boolean {
  if (file === '.') return false;
  return path.posix.matchesGlob(file, glob) || covers(glob, path.posix.dirname(file));
}

/** Returns the suites that changes to `files` call for, in the order of the table. */
export function suitesFor(files: readonly string[]): readonly string[] {
  // Tests run the commands of the manual.
  const code = files.filter((file) => !file.endsWith('.md') || file.startsWith('docs/'));
  const own = new Set(code.map(suiteOf));
  // Only its own suite runs a test file.
  const shared = code.filter((file) => !file.endsWith('.test.ts'));
  return Object.entries(suites)
    .filter(
      ([name, { paths }]) =>
        own.has(name) || paths.some((glob) => shared.some((file) => covers(glob, file))),
    )
    .map(([name]) => name);
}
