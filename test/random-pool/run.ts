// `npm run test:pool`: runs random histories or replays given ones, then shrinks and saves what fails unexpectedly.

import { randomInt } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { InvalidArgumentError, program } from 'commander';
import { errorMessage } from '../../proto/error-message.ts';
import { setup as buildProgram } from '../support/build-program.ts';
import { generate, possiblePairs, type Plan } from './generate.ts';
import type { History, Limits, Result } from './history.ts';
import { outcomeText, reportOf, reportText, type Report } from './report.ts';
import { outputFolder, runHistory, sandboxUnavailable } from './sandbox.ts';
import { readSaved, save, savedHistories } from './saved.ts';
import { shrink } from './shrink.ts';

const between =
  (least: number, most = 1e9) =>
  (text: string) => {
    if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
    throw new InvalidArgumentError(`Give a whole number from ${least} to ${most}.`);
  };

const options = program
  .name('npm run test:pool --')
  .description(
    'Runs random histories against real daemons. Ends with 1 after an unexpected failure, and with 75 if a history has no verdict.',
  )
  .argument('[files...]', 'replay these histories instead, and print their commands')
  .option('--minutes <number>', 'run steps for this long', between(0), 10)
  .option(
    '--seed <number>',
    'of the first history; by default a new one',
    between(0),
    randomInt(1e9),
  )
  .option('--steps <number>', 'of each history', between(1), 80)
  .option('--sites <number>', 'of each pool; by default the seed chooses', between(2, 6))
  .option(
    '--jobs <number>',
    'the most histories at once; beyond one for each core, random ones wait for idle cores',
    between(1),
    2 * availableParallelism(),
  )
  .option(
    '--shrink <runs>',
    'the most runs for shrinking a failure; 0 also saves nothing',
    between(0),
    40,
  )
  .option('--released', 'let some sites run the last release')
  .option('--resume', 'go on with the coverage and the results of earlier runs')
  .option('--json', 'print the report as JSON')
  .addHelpText('after', '\nExample:\n  npm run test:pool -- --minutes 60 --released')
  .parse()
  .opts<
    Record<'minutes' | 'seed' | 'steps' | 'jobs' | 'shrink', number> &
      Partial<Record<'released' | 'resume' | 'json', true> & { sites: number }>
  >();

const results = new Map<string, Result>();
const progress = (line: string): void => console.error(line);

async function inParallel(work: () => Promise<void>): Promise<void> {
  await Promise.all(Array.from({ length: options.jobs }, work));
}

/** Watches for long enough to see the load of a history that has just begun. */
async function areCoresIdle(): Promise<boolean> {
  const watchedMs = 20_000;
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const beforeMs = idleMs();
  await wait(watchedMs);
  // A history needs about half a core.
  return idleMs() - beforeMs > watchedMs / 2;
}

async function run(history: History, name: string, limits?: Limits): Promise<Result> {
  const result = await runHistory(history, name, limits);
  results.set(name, result);
  progress(`${name}: ${history.sites.length} sites, ${outcomeText(result)}`);
  return result;
}

async function replay(files: readonly string[]): Promise<Report> {
  const waiting = files.map(readSaved).entries();
  await inParallel(async () => {
    for (const [index, { name, ...history }] of waiting) {
      progress((await run(history, `replay-${index + 1}-${name}`)).transcript.join('\n'));
    }
  });
  return reportOf(results, new Set(), savedHistories());
}

async function explore(): Promise<Report> {
  const { steps, sites, released: withReleased = false } = options;
  for (const file of options.resume ? globSync('seed-*/result.json', { cwd: outputFolder }) : []) {
    results.set(
      path.dirname(file),
      JSON.parse(readFileSync(path.join(outputFolder, file), 'utf8')),
    );
  }
  const possible = possiblePairs(withReleased);
  const avoided = savedHistories().flatMap(({ expected }) => expected?.after ?? []);
  const running = new Set<Plan>();
  const endMs = performance.now() + options.minutes * 60_000;
  let nextSeed = options.seed;
  await inParallel(async () => {
    while (performance.now() < endMs) {
      const seed = nextSeed;
      if (running.size >= availableParallelism()) {
        // Another job may have taken the idle time meanwhile.
        const hasRoom = (await areCoresIdle()) && seed === nextSeed;
        if (!hasRoom || performance.now() > endMs) continue;
      }
      nextSeed += 1;
      if (results.has(`seed-${seed}`)) continue;
      const { uncovered } = reportOf(results, possible, []);
      const wanted = new Set(
        uncovered.filter((pair) => ![...running].some(({ pairs }) => pairs.has(pair))),
      );
      const plan = generate(seed, { steps, sites, withReleased, wanted, avoided });
      running.add(plan);
      const isFramed = plan.history.isClosed && seed % 2 === 1;
      await run({ ...plan.history, ...(isFramed && { isFramed }) }, `seed-${seed}`, {
        stepsForMs: endMs - performance.now(),
      });
      running.delete(plan);
    }
  });
  return reportOf(results, possible, savedHistories());
}

async function shrinkAndSave(failure: Report['unexpected'][number]): Promise<void> {
  const { run: name, kind, detail } = failure;
  const failing = readSaved(path.join(outputFolder, name, 'history.json'));
  const attempts = new Map<string, Result>();
  let count = 0;
  const stillFails = async (candidate: History): Promise<boolean> => {
    const result = await runHistory(candidate, `shrink-${name}-${++count}`, { awaitedKind: kind });
    progress(`shrinking ${name}: ${candidate.sites.length} sites, ${outcomeText(result)}`);
    attempts.set(JSON.stringify(candidate), result);
    return result.failures.some((one) => one.kind === kind);
  };
  const shortest = await shrink(failing, failure, {
    stillFails,
    jobs: options.jobs,
    maxRuns: options.shrink,
  });
  const { transcript } = attempts.get(JSON.stringify(shortest)) ?? results.get(name)!;
  progress(`\n${transcript.join('\n')}\nSaved as ${save(name, `${kind}: ${detail}`, shortest)}\n`);
}

try {
  const reason = sandboxUnavailable();
  if (reason !== undefined) throw new Error(`The pool test cannot run here: ${reason}`);
  buildProgram();
  progress(`Transcripts and logs are in ${outputFolder}`);
  const report = await (program.args.length > 0 ? replay(program.args) : explore());
  if (options.shrink > 0) {
    for (const [first] of Map.groupBy(report.unexpected, ({ kind }) => kind).values())
      await shrinkAndSave(first!);
  }
  console.log(options.json ? JSON.stringify(report) : reportText(report));
  if (report.unexpected.length > 0) process.exitCode = 1;
  else if (report.inconclusive.length > 0) process.exitCode = 75;
} catch (error) {
  program.error(errorMessage(error), { exitCode: 2 });
}
