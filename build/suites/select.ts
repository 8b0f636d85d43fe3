// Finds the test files of a suite, and those that a change calls for. Paths are below the root, with slashes.

import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { suites } from './table.ts';
import { secondsOf } from './times.ts';
import { root } from './vitest.ts';

/** Returns the files and folders that match. */
export function find(globs: readonly string[]): string[] {
  return globSync(globs, { cwd: root }).map((file) => file.replaceAll(path.sep, '/'));
}

export function testFiles(): readonly string[] {
  return find(['{daemon,proto,build,renderer,main,test}/**/*.test.ts']);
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

/**
 * Returns the test files that changes call for, the nearest first: those that have changed or import a changed file, and
 * then by the folders between a change and the test, or a path of its suite. Of equally near ones, the faster comes first.
 */
export function filesFor(changed: readonly string[]): readonly string[] {
  const tests = testFiles();
  const distances = new Map(
    tests.filter((test) => changed.includes(test)).map((test) => [test, -2]),
  );
  const sources = changed.filter((file) => !file.endsWith('.test.ts'));
  const note = (test: string, distance: number): void => {
    if (distance < (distances.get(test) ?? Infinity)) distances.set(test, distance);
  };
  for (const test of tests)
    if (importsOf(test).some((file) => sources.includes(file))) note(test, -1);
  const bySuite = Map.groupBy(tests, suiteOf);
  for (const file of sources) {
    const folders = foldersOf(file);
    for (const name of suitesFor([file])) {
      const toSuite = stepsTo(
        [file, ...folders],
        (each) => suites[name]?.paths.some((glob) => path.posix.matchesGlob(each, glob)) === true,
      );
      for (const test of bySuite.get(name) ?? []) {
        note(
          test,
          Math.min(
            toSuite,
            stepsTo(folders, (folder) => test.startsWith(`${folder}/`)),
          ),
        );
      }
    }
  }
  return [...distances]
    .sort(([a, near], [b, far]) => near - far || secondsOf(a) - secondsOf(b))
    .map(([test]) => test);
}

/** Returns the first of `files` that should end within this time, if two run at once. One that is longer is passed over. */
export function fitting(files: readonly string[], seconds: number): readonly string[] {
  let total = 0;
  return files.filter(
    (file) => secondsOf(file) <= seconds && (total += secondsOf(file) / 2) <= seconds,
  );
}

/** From the file's own folder up to the top one. */
function foldersOf(file: string): readonly string[] {
  const folder = path.posix.dirname(file);
  return folder === '.' ? [] : [folder, ...foldersOf(folder)];
}

function stepsTo(places: readonly string[], isMatch: (place: string) => boolean): number {
  const steps = places.findIndex(isMatch);
  return steps < 0 ? Infinity : steps;
}

function importsOf(file: string): readonly string[] {
  const names = readFileSync(path.join(root, file), 'utf8').match(/(?<=from ')\.[^']+/g) ?? [];
  return names.map((name) => path.posix.join(path.posix.dirname(file), name));
}
