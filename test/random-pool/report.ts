// Sums up the results of random histories.

import type { Failure, Result, Times } from './history.ts';
import { explanationOf, type Saved } from './saved.ts';

export interface Report {
  readonly histories: number;
  readonly operations: number;
  /** The sum over all histories, of which several run at once. */
  readonly minutes: number;
  readonly times: Times;
  readonly possiblePairs: number;
  readonly uncovered: readonly string[];
  /** For each expected failure, the runs that have shown it. */
  readonly known: Readonly<Record<string, readonly string[]>>;
  /** The first failure of each run that no expected one explains. */
  readonly unexpected: readonly (Failure & { readonly run: string })[];
  readonly inconclusive: readonly { readonly run: string; readonly reason: string }[];
}

export function reportOf(
  results: ReadonlyMap<string, Result>,
  possible: ReadonlySet<string>,
  saved: readonly Saved[],
): Report {
  const runs = [...results].map(([run, result]) => ({ run, ...result }));
  const steps = runs.flatMap(({ pairs }) => pairs);
  const covered = new Set(steps.flat());
  const showing = (one: Saved): readonly string[] =>
    runs
      .filter((result) =>
        result.failures.some((failure) => explanationOf(failure, result, saved) === one),
      )
      .map(({ run }) => run);
  return {
    histories: runs.length,
    operations: steps.length,
    minutes: Math.round(runs.reduce((sum, { durationMs }) => sum + durationMs, 0) / 60_000),
    times: sumOf(runs.map(({ times }) => times)),
    possiblePairs: possible.size,
    uncovered: [...possible].filter((pair) => !covered.has(pair)).sort(),
    known: Object.fromEntries(
      saved.filter(({ expected }) => expected).map((one) => [one.name, showing(one)]),
    ),
    unexpected: runs.flatMap((result) => {
      const failure = result.failures.find(
        (one) => explanationOf(one, result, saved) === undefined,
      );
      return failure === undefined ? [] : [{ ...failure, run: result.run }];
    }),
    inconclusive: runs.flatMap(({ run, inconclusive: reason }) =>
      reason === undefined ? [] : [{ run, reason }],
    ),
  };
}

function sumOf(all: readonly Times[]): Times {
  const sums: Record<string, { realMs: number; processorMs: number }> = {};
  for (const [phase, { realMs, processorMs }] of all.flatMap((times) => Object.entries(times))) {
    const sum = (sums[phase] ??= { realMs: 0, processorMs: 0 });
    sum.realMs += realMs;
    sum.processorMs += processorMs;
  }
  return sums;
}

const seconds = (ms: number): string => `${Math.round(ms / 1000)} s`;

export function reportText(report: Report): string {
  const {
    histories,
    operations,
    minutes,
    possiblePairs,
    uncovered,
    known,
    unexpected,
    inconclusive,
  } = report;
  const section = (title: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : ['', `${title}:`, ...lines.map((line) => `  ${line}`)];
  const byOperation = Map.groupBy(uncovered, (pair) => pair.split(' ')[0]!);
  return [
    ...section(
      'Not covered',
      [...byOperation].map(
        ([name, pairs]) => `${name}:${pairs.map((pair) => pair.slice(name.length)).join()}`,
      ),
    ),
    ...section(
      'Time',
      Object.entries(report.times).map(
        ([phase, { realMs, processorMs }]) =>
          `${phase}: ${seconds(realMs)}, and ${seconds(processorMs)} of processor time`,
      ),
    ),
    ...section(
      'Expected failures',
      Object.entries(known).flatMap(([name, runs]) =>
        runs.length === 0 ? [] : `${name}: ${runs.join(', ')}`,
      ),
    ),
    ...section(
      'Without a verdict',
      inconclusive.map(({ run, reason }) => `${run}: ${reason}`),
    ),
    ...section(
      'FAILURES',
      unexpected.map(({ run, kind, detail }) => `${run}: ${kind}: ${detail}`),
    ),
    '',
    `${operations} operations in ${histories} histories, which took ${minutes} minutes together.`,
    `Covered ${possiblePairs - uncovered.length} of ${possiblePairs} possible pairs of operation and situation.`,
  ].join('\n');
}

export function outcomeText({ pairs, durationMs, failures, inconclusive }: Result): string {
  const outcomes = [
    ...failures.map(({ kind }) => kind),
    ...(inconclusive === undefined ? [] : ['no verdict']),
  ];
  return `${pairs.length} operations in ${seconds(durationMs)}: ${outcomes.join(', ') || 'passed'}`;
}
