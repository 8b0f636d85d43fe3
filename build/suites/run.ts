// `npm run test:suites`: runs the longer suites that a change calls for, or those that are named.

import { execFileSync, spawnSync } from 'node:child_process';
import path from 'node:path';
import { program } from 'commander';
import { suitesFor } from './select.ts';
import { sizes, suites } from './table.ts';

const root = path.join(import.meta.dirname, '..', '..');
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

/** Returns whether the suite passed. */
function runSuite(name: string, size: keyof typeof sizes): boolean {
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--config', 'build/vitest.config.ts'];
  const env = { ...sizes[size], ...process.env, TEST_SUITE: name };
  const ended = spawnSync(process.execPath, vitest, { cwd: root, env, stdio: 'inherit' });
  return ended.status === 0;
}

const { since, ...options } = program
  .name('npm run test:suites --')
  .description(`Runs the longer suites that your change calls for. The suites: ${all.join(', ')}.`)
  .argument('[suites...]', 'run these instead')
  .option('--all', 'run all suites')
  .option('--since <commit>', 'where the change begins', defaultBase())
  .option('--full', 'as many seeds and minutes as the scheduled run, which takes hours')
  .option('--json', 'only print the names of the suites')
  .addHelpText('after', '\nExample:\n  npm run test:suites -- --since HEAD~3')
  .parse()
  .opts<{ all?: true; since: string; full?: true; json?: true }>();

const unknown = program.args.find((name) => !all.includes(name));
if (unknown !== undefined) program.error(`There is no suite '${unknown}'. Use ${all.join(', ')}.`);
const named = options.all ? all : program.args;
const chosen = named.length > 0 ? named : suitesFor(changedSince(since));

if (options.json) console.log(JSON.stringify(chosen));
else if (chosen.length === 0) console.log(`No change since ${since} calls for a longer suite.`);
else {
  const results = chosen.map((name, at) => {
    console.log(`\n== ${name} (${at + 1} of ${chosen.length}: ${chosen.join(', ')})`);
    const startMs = performance.now();
    const isPassed = runSuite(name, options.full ? 'full' : 'short');
    if (!isPassed) process.exitCode = 1;
    const seconds = Math.round((performance.now() - startMs) / 1000);
    return `${name}: ${isPassed ? 'passed' : 'FAILED'} in ${seconds} s`;
  });
  console.log(`\n${results.join('\n')}`);
}
