// Benchmark: the headline figures in ten minutes at most, each compared with its limit and the last accepted run.

import { benchRegistryKind, chosenParts, type BenchContext } from '../bench.ts';
import { bareWithLibraries, idleBeside } from '../idle/run.ts';
import { compare } from '../import/run.ts';
import { measure } from '../latency/run.ts';
import { importMany } from '../leases/lab-import.ts';
import { runSnapshotBench } from '../snapshot/run.ts';
import { measureAccepted, readAccepted, writeAccepted, type AcceptedFigures } from './accepted.ts';
import { judge, type Figure, type Verdict } from './verdict.ts';

const limitMs = 600_000;
/** How often a figure that looks worse is measured beside the accepted version. One pair can differ by chance. */
const pairs = 2;

const figure = (
  name: string,
  unit: string,
  samples: readonly number[],
  limits: readonly number[] = [],
  better: Figure['better'] = 'less',
): Figure => ({ name, unit, better, samples, limits });

async function latency(context: BenchContext, services: number, etcd: boolean) {
  const size = { services, etcd, goalMs: { p50: 60, p99: 150 } };
  return (await measure(size, context)).thirds;
}

type Step = (context: BenchContext) => Promise<readonly Figure[]>;

/** The cheapest first, because a slow machine leaves out the last ones. */
const steps: Readonly<Record<string, Step>> = {
  idle: async (context) => {
    const bare = [(await bareWithLibraries(context.signal)).rssMb];
    const [empty, many] = await Promise.all([idleBeside(0, context), idleBeside(500, context)]);
    const percent = (windows: typeof empty): number[] => windows.map(({ cores }) => cores * 100);
    const memory = (windows: typeof empty): number[] => windows.map(({ rssMb }) => rssMb);
    return [
      figure('idle, empty registry', '% of a core', percent(empty)),
      figure('idle, empty registry', 'MB', memory(empty), bare),
      figure('idle, 500 services', '% of a core', percent(many)),
      figure('idle, 500 services', 'MB', memory(many), bare),
    ];
  },
  latency: async (context) => {
    const { p50, p99, rightAfter, ownP50, ownP99 } = await latency(context, 500, false);
    return [
      figure('change → readable elsewhere, 500 services, p50', 'ms', p50, ownP50),
      figure('change → readable elsewhere, 500 services, p99', 'ms', p99, ownP99),
      figure('update or removal right after a registration, p50', 'ms', rightAfter, ownP50),
    ];
  },
  etcd: async (context) => {
    if (benchRegistryKind() === 'lab') return [];
    const { p50, p99, ownP50, ownP99 } = await latency(context, 500, true);
    return [
      figure('change → readable elsewhere, etcd followed, p50', 'ms', p50, ownP50),
      figure('change → readable elsewhere, etcd followed, p99', 'ms', p99, ownP99),
    ];
  },
  snapshot: async () => {
    const { plain, mutualTls } = await runSnapshotBench();
    return [
      figure('snapshot of 150,000, plain', 'ms', plain.snapshotMs, plain.bareMs),
      figure('snapshot of 150,000, mutual TLS', 'ms', mutualTls.snapshotMs, mutualTls.bareMs),
    ];
  },
  import: async (context) => {
    const runs = [await compare(context, 60, 'shared'), await compare(context, 60, 'shared')];
    const shares = runs.map(({ shareOfBareLoader }) => shareOfBareLoader);
    const memory = runs.map(({ daemon }) => daemon.rssPeakMb);
    const name = 'first import of 30,000';
    return [
      figure(`${name}, part of a bare loader`, '', shares, [], 'more'),
      figure(`${name}, most memory`, 'MB', memory),
    ];
  },
  many: async (context) => {
    const { register, registerP99, ownP50, ownP99 } = await latency(context, 5_000, false);
    return [
      figure('new instance, 5,000 services, p50', 'ms', register, ownP50),
      figure('new instance, 5,000 services, p99', 'ms', registerP99, ownP99),
    ];
  },
  copies: async (context) => {
    const runs = [await importMany(context, 150_000)];
    try {
      runs.push(await importMany(context, 150_000));
    } catch (error) {
      // The second run only shows the noise, and may not fit into the time.
      if (!context.signal.aborted) throw error;
    }
    const [seconds, memory] = [runs.map((run) => run.seconds), runs.map((run) => run.rssPeakMb)];
    const bare = runs.map((run) => run.bareLoaderSeconds);
    return [
      figure('150,000 copies of one site in place', 's', seconds, bare),
      figure('150,000 copies of one site, most memory', 'MB', memory),
    ];
  },
};

/** Runs the benchmark. `accept` stores its figures for later runs. Rejects if a figure is worse each time. */
export async function runHeadline(context: BenchContext, accept: boolean): Promise<object> {
  const parts = chosenParts(context, Object.keys(steps));
  const ended = AbortSignal.timeout(limitMs);
  const signal = AbortSignal.any([context.signal, ended]);
  const before = readAccepted();
  const measured = new Map<string, readonly Row[]>();
  const left: string[] = [];
  for (const [name, step] of Object.entries(steps)) {
    if (!parts.includes(name)) continue;
    try {
      signal.throwIfAborted();
      measured.set(name, await rowsOf(step, { ...context, signal }, before));
    } catch (error) {
      context.signal.throwIfAborted();
      if (!ended.aborted) throw error;
      left.push(name);
    }
  }
  context.signal.throwIfAborted();
  if (left.length > 0) {
    context.say(`not measured within ten minutes: npm run bench -- headline:${left.join(':')}`);
  }
  const rows = [...measured.values()].flat();
  if (accept) {
    const kept = { ...before };
    for (const { figure, level, noise } of rows) {
      if (Number.isFinite(level)) kept[figure] = { level, noise };
    }
    writeAccepted(kept);
  }
  const worse: string[] = [];
  // A shared machine is slow for hours at a time, which neither the samples of one step nor its limit show in full.
  for (const [name, step] of accept ? [] : Object.entries(steps)) {
    let suspects = worseIn(measured.get(name) ?? []);
    for (let pair = 0; pair < pairs && suspects.length > 0; pair += 1) {
      context.say(`measuring again, beside the accepted version: ${suspects.join('; ')}`);
      const again = worseIn(await rowsOf(step, context, await measureAccepted(name, context)));
      suspects = suspects.filter((figure) => again.includes(figure));
    }
    context.signal.throwIfAborted();
    worse.push(...suspects);
  }
  if (worse.length > 0) {
    throw new Error(
      `worse than accepted by more than the noise: ${worse.join('; ')}. ` +
        'Where that is meant: npm run bench -- --accept',
    );
  }
  // A figure that looked worse has passed its second measurement by now.
  const figures = rows.map((row) =>
    row.isWorse === true && !accept ? { ...row, isWorse: false, measuredAgain: true } : row,
  );
  return { registry: benchRegistryKind(), figures, notMeasured: left };
}

interface Row extends Verdict {
  readonly figure: string;
  /** The last accepted figure, scaled to the limit of this run. */
  readonly accepted: number | undefined;
}

const worseIn = (rows: readonly Row[]): readonly string[] =>
  rows.filter(({ isWorse }) => isWorse === true).map(({ figure }) => figure);

/** Measures one step, and judges and shows its figures. */
async function rowsOf(
  step: Step,
  context: BenchContext,
  before: AcceptedFigures,
): Promise<readonly Row[]> {
  /** A lab is faster than a ServiceCenter, so their figures are kept apart. */
  const beside = benchRegistryKind() === 'lab' ? 'beside a lab' : '';
  return (await step({ ...context, quick: true })).map((one) => {
    const key = [one.name, one.unit, beside].filter((part) => part !== '').join(', ');
    const was = before[key];
    const verdict = judge(one, was);
    const { measured, limit, noise, isWorse } = verdict;
    const accepted = was === undefined ? undefined : was.level * (limit ?? 1);
    context.say(
      [
        `${one.name}: ${text(measured)} ${one.unit}`,
        limit === undefined ? 'no limit' : `limit ${text(limit)}`,
        accepted === undefined ? 'nothing accepted yet' : `accepted ${text(accepted)}`,
        `noise ${Math.round(noise * 100)} %${isWorse === true ? '  WORSE' : ''}`,
      ].join(' | '),
    );
    return { figure: key, ...verdict, accepted };
  });
}

const text = (value: number): string => String(Number(value.toPrecision(3)));
