// `npm run test:suites`: runs the test files that are nearest to a change within a time budget, or whole suites.

import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import path from 'node:path';
import { InvalidArgumentError, program } from 'commander';
import { readResults } from './results.ts';
import { filesFor, fitting, suiteOf, suitesFor, testFiles } from './select.ts';
import { sizes, suites } from './table.ts';
import { root, runFiles } from './vitest.ts';

/** Vitest orders a batch by project, so the nearest files get one of their own. The next starts from the real time. */
const batchShare = 0.6;
/** Starting Vitest, and building the programs. */
const startSeconds = 10;
const all = Object.keys(suites);

function git(...words: readonly string[]): readonly string[] {
  const output = execFileSync('git', words, { cwd: root, encoding: 'utf8', stdio: 'pipe' });
  return output.split(/[\0\n]/).filter((line) => line !== '');
}

/** Without a remote, only what is not committed counts as the change. */
function defaultBase(): string {
  return git('for-each-ref', '--format=%(refname)', 'refs/remotes/*/main')[0] ?? 'HEAD';
}

/** Returns the files that differ from where this branch left `base`, committed or not. */
function changedSince(base: string): readonly string[] {
  try {
    return [
      ...git('diff', '--merge-base', '--no-renames', '--name-only', '-z', base, '--'),
      ...git('ls-files', '--others', '--exclude-standard', '-z'),
    ];
  } catch {
    return program.error(`--since: git cannot compare with '${base}'. Name a commit or a branch.`);
  }
}

function parseMinutes(text: string): number {
  const minutes = Number(text);
  if (minutes > 0 && minutes <= 10_000) return minutes;
  throw new InvalidArgumentError('Give a number above 0 and up to 10000, such as 5.');
}

async function runSuites(names: readonly string[], size: keyof typeof sizes): Promise<void> {
  const results: string[] = [];
  for (const [at, name] of names.entries()) {
    console.log(`\n== ${name} (${at + 1} of ${names.length}: ${names.join(', ')})`);
    const startMs = performance.now();
    const files = testFiles().filter((file) => suiteOf(file) === name);
    const outcome = await runFiles(files, { size: sizes[size] });
    if (outcome !== 'passed') process.exitCode = 1;
    results.push(`${name}: ${outcome} in ${Math.round((performance.now() - startMs) / 1000)} s`);
  }
  console.log(`\n${results.join('\n')}`);
}

async function runWithin(minutes: number, files: readonly string[]): Promise<void> {
  const log = path.join(root, 'dist', `test-results-${process.pid}.jsonl`);
  for (let open = files; ;) {
    const limitMs = Math.floor(minutes * 60_000 - performance.now());
    const batch = fitting(open, batchShare * (limitMs / 1_000 - startSeconds));
    if (batch.length === 0) break;
    console.log(
      `\n== ${batch.length} of ${open.length} files, ${Math.round(limitMs / 1_000)} s left`,
    );
    if ((await runFiles(batch, { log, limitMs })) === 'failed') process.exitCode = 1;
    open = open.filter((file) => !batch.includes(file));
  }
  const results = readResults(log);
  rmSync(log, { force: true });
  const {
    passed = [],
    failed = [],
    skipped = [],
    open = [],
  } = Object.groupBy(files, (file) => results.get(file)?.state ?? 'open');
  for (const [name, some] of Map.groupBy([...open, ...skipped], suiteOf)) {
    console.log([`\nLeft out; "npm run test:suites -- ${name}" runs them:`, ...some].join('\n  '));
  }
  if (failed.length > 0) console.log(['\nFailed:', ...failed].join('\n  '));
  console.log(
    `\nFiles: ${passed.length} passed, ${failed.length} failed, ${open.length + skipped.length} left out`,
  );
  if (failed.length > 0 || (results.size === 0 && files.length > 0)) process.exitCode = 1;
}

const { since, ...options } = program
  .name('npm run test:suites --')
  .description(
    `Runs the test files that are nearest to your change. The suites: ${all.join(', ')}.`,
  )
  .argument('[suites...]', 'run these instead, with their long cases and no time limit')
  .option('--all', 'run all suites')
  .option('--since <commit>', 'where the change begins', defaultBase())
  .option('--minutes <number>', 'the time limit, without suites, --all or --full', parseMinutes, 15)
  .option('--full', 'as many seeds and minutes as the scheduled run, which takes hours')
  .option('--json', 'only print the names of the suites')
  .addHelpText('after', '\nExample:\n  npm run test:suites -- --since HEAD~3 --minutes 5')
  .parse()
  .opts<{ all?: true; since: string; minutes: number; full?: true; json?: true }>();

const unknown = program.args.find((name) => !all.includes(name));
if (unknown !== undefined) program.error(`There is no suite '${unknown}'. Use ${all.join(', ')}.`);
const named = options.all ? all : program.args;
const chosen = named.length > 0 ? named : suitesFor(changedSince(since));

if (options.json) console.log(JSON.stringify(chosen));
else if (chosen.length === 0) console.log(`No change since ${since} calls for a longer suite.`);
else if (named.length > 0 || options.full) await runSuites(chosen, options.full ? 'full' : 'short');
else await runWithin(options.minutes, filesFor(changedSince(since)));
