// Judges the figures of results, and writes them as a Markdown table.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import type { Figure, Goal } from './bench.ts';
import type { Machine } from './machine.ts';

/** What a report needs of a result file. */
export interface Result {
  readonly bench: string;
  readonly at: string;
  readonly seconds: number;
  readonly machine: Machine;
  readonly stealPercent?: number | undefined;
  readonly quick: boolean;
  readonly registry?: string;
  readonly figures?: readonly Figure[];
  readonly goals?: readonly Goal[];
  /** Parts that cannot run on this machine, and parts that failed, each with the reason. */
  readonly leftOut?: readonly string[];
  readonly failures?: readonly string[];
}

/** Whether a figure reaches its goal; `undefined` without a goal. A figure or a limit that is no number does not. */
export function isMet({ measured, limit, goal }: Figure): boolean | undefined {
  if (goal === undefined) return undefined;
  if (!Number.isFinite(measured) || !Number.isFinite(limit.value)) return false;
  return measured <= ('atMost' in goal ? goal.atMost : goal.timesLimit * limit.value);
}

/** Returns one table of all figures and goals, and below it where they were measured and what is missing. */
export function report(results: readonly Result[]): string {
  const rows = results.flatMap(({ figures = [], goals = [], quick }) => [
    ...figures.map((figure) => figureRow(figure, quick)),
    ...goals.map(goalRow),
  ]);
  return [...table(rows), '', ...results.flatMap(notes), ''].join('\n');
}

/** Returns the results that are stored in `directory`. */
export function readResults(directory: URL): readonly Result[] {
  return (existsSync(directory) ? readdirSync(directory) : [])
    .filter((name) => name.endsWith('.json'))
    .sort()
    .map((name) => JSON.parse(readFileSync(new URL(name, directory), 'utf8')) as Result);
}

function figureRow(figure: Figure, quick: boolean): readonly string[] {
  const { name, unit, measured, limit, goal } = figure;
  const hasLimit = Number.isFinite(limit.value);
  const row = [
    name,
    amount(measured, unit),
    `${hasLimit ? amount(limit.value, unit) : (limit.failure ?? 'not measured')} (${limit.of})`,
    hasLimit && limit.value > 0 ? amount(measured / limit.value) : '',
  ];
  if (goal === undefined) return row;
  const bound = 'atMost' in goal ? amount(goal.atMost, unit) : `${goal.timesLimit} × limit`;
  return [...row, `≤ ${bound}`, verdict(quick ? undefined : isMet(figure))];
}

function goalRow({ figure, measured, atMost, atLeast, met }: Goal): readonly string[] {
  const bound = atMost === undefined ? `≥ ${amount(atLeast)}` : `≤ ${amount(atMost)}`;
  return [figure, amount(measured), '', '', bound, verdict(met)];
}

function verdict(met: boolean | undefined): string {
  if (met === undefined) return 'not judged';
  return met ? 'yes' : '**no**';
}

/** Three significant digits, or all digits before the decimal point. */
function amount(value: number | undefined, unit = ''): string {
  if (value === undefined || !Number.isFinite(value)) return 'not measured';
  const digits = value < 100 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 0 };
  return `${value.toLocaleString('en', digits)} ${unit}`.trim();
}

function table(rows: readonly (readonly string[])[]): readonly string[] {
  const head = ['figure', 'measured', 'limit', '÷ limit', 'goal', 'met'];
  const widths = head.map((title, column) =>
    Math.max(title.length, ...rows.map((row) => row[column]?.length ?? 0)),
  );
  const line = (row: readonly string[]): string =>
    `| ${widths.map((width, column) => (row[column] ?? '').padEnd(width)).join(' | ')} |`;
  return [head, widths.map((width) => '-'.repeat(width)), ...rows].map(line);
}

function notes(result: Result): readonly string[] {
  const { bench, at, seconds, quick, registry, leftOut = [], failures = [] } = result;
  const { cpu, cores, memoryGb, system, node, load } = result.machine;
  const run = [at, `${seconds} s`, registry, quick && 'short run'].filter(Boolean).join(', ');
  const steal = result.stealPercent === undefined ? '' : `, steal time ${result.stealPercent} %`;
  return [
    `- ${bench}: ${run}; ${cores} × ${cpu}, ${memoryGb} GB, ${system}, Node ${node}, load before ${load}${steal}`,
    ...leftOut.map((part) => `- **LEFT OUT**: ${part}`),
    ...failures.map((part) => `- **FAILED**: ${part}`),
  ];
}
