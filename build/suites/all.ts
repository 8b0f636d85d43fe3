// `npm run test:all`: runs every test file at its daytime size.

import { rmSync } from 'node:fs';
import path from 'node:path';
import { program } from 'commander';
import { readResults } from './results.ts';
import { testFiles } from './select.ts';
import { recordTimes } from './times.ts';
import { root, runFiles } from './vitest.ts';

const options = program
  .name('npm run test:all --')
  .description('Runs every test file at its daytime size.')
  .option(
    '--resume',
    'leave out the files that have passed since the last start without this option',
  )
  .option('--record', 'write the time of each file to build/suites/times.json')
  .addHelpText('after', '\nExample:\n  npm run test:all -- --resume')
  .parse()
  .opts<{ resume?: true; record?: true }>();

const log = path.join(root, 'dist', 'test-results.jsonl');
if (options.resume !== true) rmSync(log, { force: true });
const files = testFiles();
const before = readResults(log);
const open = files.filter((file) => before.get(file)?.state !== 'passed');
console.log(
  `Running ${open.length} of ${files.length} test files. After an interruption, add --resume.`,
);
if (open.length > 0 && (await runFiles(open, { log })) !== 'passed') process.exitCode = 1;

const results = readResults(log);
for (const [state, some] of Map.groupBy(files, (file) => results.get(file)?.state ?? 'not run')) {
  console.log(
    [`\n${state}: ${some.length} files`, ...(state === 'passed' ? [] : some)].join('\n  '),
  );
  if (state === 'not run') process.exitCode = 1;
}
if (options.record) {
  const passed = [...results.values()].filter(({ state }) => state === 'passed');
  recordTimes(files, new Map(passed.map(({ file, seconds }) => [file, seconds])));
}
