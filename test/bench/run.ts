// Runs benchmarks in order. Prints JSON with a description of the machine, and stores it in test/bench/results/. Progress
// and a table of the figures go to stderr. Ctrl-C stops the run and stores nothing of it.

import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { Bench } from './bench.ts';
import { describeMachine, watchSteal } from './machine.ts';
import { isMet, readResults, report, type Result } from './report.ts';

interface Entry {
  readonly run: Bench;
  /** `--quick` omits benchmarks without a short form, unless they are given by name. */
  readonly hasQuick: boolean;
}

const benches: Readonly<Record<string, Entry>> = {
  headline: {
    run: async (context) => (await import('./headline/run.ts')).runHeadline(context),
    hasQuick: true,
  },
  latency: {
    run: async (context) => (await import('./latency/run.ts')).runLatencyBench(context),
    hasQuick: true,
  },
  snapshot: {
    run: async () => (await import('./snapshot/run.ts')).runSnapshotBench(),
    hasQuick: true,
  },
  leases: {
    run: async (context) => (await import('./leases/run.ts')).runLeasesBench(context),
    hasQuick: true,
  },
  import: {
    run: async (context) => (await import('./import/run.ts')).runImportBench(context),
    hasQuick: true,
  },
  idle: {
    run: async (context) => (await import('./idle/run.ts')).runIdleBench(context),
    hasQuick: true,
  },
  disk: {
    run: async (context) => (await import('./disk/run.ts')).runDiskBench(context),
    hasQuick: true,
  },
  sites: {
    run: async (context) => (await import('./idle/sites.ts')).runSitesBench(context),
    hasQuick: true,
  },
  answers: {
    run: async (context) => (await import('./answers/run.ts')).runAnswersBench(context),
    hasQuick: true,
  },
  page: {
    run: async (context) => (await import('./page/run.ts')).runPageBench(context),
    hasQuick: true,
  },
  'consul-delay': {
    run: async (context) => (await import('./kinds/consul-delay.ts')).runConsulDelayBench(context),
    hasQuick: false,
  },
  failover: {
    run: async (context) => (await import('./failover/run.ts')).runFailoverBench(context),
    hasQuick: true,
  },
  'dead-addresses': {
    run: async (context) =>
      (await import('./dead-addresses/run.ts')).runDeadAddressesBench(context),
    hasQuick: true,
  },
  mapping: {
    run: async (context) => (await import('./mapping/run.ts')).runMappingBench(context),
    hasQuick: true,
  },
  kinds: {
    run: async (context) => (await import('./kinds/run.ts')).runKindsBench(context),
    hasQuick: true,
  },
  imports: {
    run: async (context) => (await import('./kinds/import.ts')).runImportsBench(context),
    hasQuick: true,
  },
  measuring: {
    run: async (context) => (await import('./measuring/run.ts')).runMeasuringBench(context),
    hasQuick: true,
  },
  accuracy: {
    run: async (context) => (await import('./accuracy/run.ts')).runAccuracyBench(context),
    hasQuick: true,
  },
  storm: {
    run: async (context) => (await import('./storm/run.ts')).runStormBench(context),
    hasQuick: true,
  },
  overload: {
    run: async (context) => (await import('./overload/run.ts')).runOverloadBench(context),
    hasQuick: false,
  },
  growth: {
    run: async (context) => (await import('./growth/run.ts')).runGrowthBench(context),
    hasQuick: true,
  },
  'edge-traffic': {
    run: async (context) => (await import('./edges/traffic.ts')).runTrafficBench(context),
    hasQuick: true,
  },
  hub: {
    run: async (context) => (await import('./edges/hub.ts')).runHubBench(context),
    hasQuick: true,
  },
  fleet: {
    run: async (context) => (await import('./edges/fleet.ts')).runFleetBench(context),
    hasQuick: true,
  },
  delivery: {
    run: async (context) => (await import('./edges/delivery.ts')).runDeliveryBench(context),
    hasQuick: false,
  },
  calls: {
    run: async (context) => (await import('./calls/run.ts')).runCallsBench(context),
    hasQuick: true,
  },
  gossip: {
    run: async (context) => (await import('./gossip/run.ts')).runGossipBench(context),
    hasQuick: false,
  },
};

const results = new URL('./results/', import.meta.url);
const say = (text: string): void => void process.stderr.write(`${text}\n`);

const usage = `npm run bench -- [OPTION ...] [NAME[:PART ...] ...]

Runs the headline benchmark, or those that are named:
${Object.keys(benches).join(', ')}.

The headline benchmark takes ten minutes at most, and exits with code 1 if it misses a goal.

  --all           all but the headline benchmark
  --quick         short variants
  --profile DIR   also writes a processor profile of each measured daemon to DIR
  --report        prints a Markdown table of the last results, and runs nothing
`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    quick: { type: 'boolean', default: false },
    profile: { type: 'string' },
    report: { type: 'boolean', default: false },
    all: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});

if (values.help) process.stdout.write(usage);
else if (values.report) printReport();
else process.exitCode = await runBenches();

function printReport(): void {
  const stored = readResults(results);
  process.stdout.write(stored.length === 0 ? 'No results yet: npm run bench\n' : report(stored));
}

async function runBenches(): Promise<number> {
  const wanted = positionals.length > 0 || values.all ? positionals : ['headline'];
  const wishes = wanted.map((text) => text.split(':'));
  const unknown = wishes.map(([name = '']) => name).filter((name) => benches[name] === undefined);
  if (unknown.length > 0) {
    say(`no bench ${unknown.join(', ')}; there are: ${Object.keys(benches).join(', ')}`);
    return 2;
  }
  const interrupted = new AbortController();
  process.once('SIGINT', () => interrupted.abort(new Error('interrupted')));
  process.once('SIGTERM', () => interrupted.abort(new Error('interrupted')));
  // A function, because the compiler would assume that the value cannot change during an await.
  const isInterrupted = (): boolean => interrupted.signal.aborted;
  const built = spawnSync(process.execPath, ['build/daemon.ts'], {
    cwd: new URL('../../', import.meta.url),
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  if (built.status !== 0) return 1;
  mkdirSync(results, { recursive: true });

  let failures = 0;
  const done: Result[] = [];
  for (const [name, { run, hasQuick }] of Object.entries(benches)) {
    if (isInterrupted()) break;
    const wish = wishes.find(([each]) => each === name);
    if (wishes.length > 0 ? wish === undefined : name === 'headline') continue;
    if (values.quick && !hasQuick && positionals.length === 0) {
      say(`${name}: left out, it has no short form; run it by its name`);
      continue;
    }
    try {
      done.push(await runOne(name, run, wish?.slice(1) ?? [], interrupted.signal));
    } catch (error) {
      failures += 1;
      say(`${name}: ${isInterrupted() ? 'interrupted' : describe(error)}`);
    }
  }
  if (isInterrupted()) return 130;
  if (done.length > 0) say(`\n${report(done)}`);
  return failures > 0 || done.some(hasFailed) ? 1 : 0;
}

/** Only the goals of the headline benchmark decide the exit code. */
function hasFailed({ bench, quick, figures = [], failures = [] }: Result): boolean {
  const isJudged = bench === 'headline' && !quick;
  return failures.length > 0 || (isJudged && figures.some((figure) => isMet(figure) === false));
}

async function runOne(
  name: string,
  run: Bench,
  parts: readonly string[],
  signal: AbortSignal,
): Promise<Result> {
  const machine = describeMachine();
  const steal = watchSteal();
  const at = new Date().toISOString();
  const startMs = performance.now();
  say(`${name}: begins`);
  const { profile, quick } = values;
  const nodeFlags = profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${profile}`];
  const measured = await run({
    quick,
    parts,
    signal,
    nodeFlags,
    say: (text) => say(`${name}: ${text}`),
  });
  const seconds = Math.round((performance.now() - startMs) / 1000);
  const result = { bench: name, at, seconds, machine, stealPercent: steal(), quick, ...measured };
  const text = `${JSON.stringify(result, undefined, 2)}\n`;
  writeFileSync(new URL(`${[name, ...parts].join('-')}.json`, results), text);
  process.stdout.write(text);
  say(`${name}: ends after ${seconds} s`);
  return result;
}

/** Returns an error with its causes. */
function describe(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const cause = error.cause === undefined ? '' : `\n  because of ${describe(error.cause)}`;
  return `${error.stack ?? error.message}${cause}`;
}
