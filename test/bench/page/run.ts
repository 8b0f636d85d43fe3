// Benchmark: the speed and cost of the page and of the desktop program, with a real Chromium, a
// real Electron, and real daemons for the table and the matrix. Each figure is compared with its goal.

import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import { chosenParts, goal, type BenchContext, type Goal } from '../bench.ts';
import { distribution } from '../statistics.ts';
import { measureAllSites } from './all-sites.ts';
import { measureBundle } from './bundle.ts';
import { measureMatrix } from './matrix.ts';
import { measureShell } from './shell.ts';
import { measureTable } from './table.ts';
import { measureTopology } from './topology.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const page = `${root}dist/renderer`;
const sizes = { full: 300, quick: 60 };

/** Each part returns its figures and their goals. */
const parts: Readonly<Record<string, (context: BenchContext) => Promise<[object, ...Goal[]]>>> = {
  async bundle() {
    const figures = await measureBundle(page);
    const kb = Math.max(...Object.values(figures.firstPageKb));
    return [figures, goal('page: bundle of the first page, kB gzip', { atMost: 350 }, kb)];
  },
  async shell(context) {
    const { quick, say } = context;
    const figures = await measureShell(context, `${root}dist`, quick ? 2 : 5, quick ? 15 : 30);
    if ('missing' in figures) say(`shell: not measured: ${figures.missing}`);
    const { usableMs, idleCores } = 'missing' in figures ? {} : figures;
    return [
      figures,
      goal('page: window usable after start of the shell, p50 ms', { atMost: 1500 }, usableMs?.p50),
      goal('page: idle shell, cores', { atMost: 0.01 }, idleCores),
    ];
  },
  async topology(context) {
    const cores = await measureTopology(context, page, context.quick ? 10 : 20);
    return [{ cores }, goal('page: topology of 50 clusters, cores', { atMost: 0.05 }, cores)];
  },
  async 'all-sites'(context) {
    const loads = await measureAllSites(context, page, context.quick ? 5 : 11);
    const openMs = distribution(loads.map(([firstScreenMs]) => firstScreenMs));
    return [
      { openMs, allRowsMs: distribution(loads.map(([, allRowsMs]) => allRowsMs)) },
      goal('page: All sites with 100 managed sites, p50 ms', { atMost: 1000 }, openMs.p50),
    ];
  },
  async table(context) {
    const { quick } = context;
    const figures = await measureTable(context, quick ? sizes.quick : sizes.full);
    return [
      figures,
      goal('page: filter of 150,000 rows, p95 ms', { atMost: 100 }, figures.filterMs.p95, !quick),
      goal('page: worst frame while scrolling, ms', { atMost: 50 }, figures.frameMs.worst, !quick),
    ];
  },
  async matrix(context) {
    const figures = await measureMatrix(context, context.quick ? 5 : 20);
    const name = 'page: filter of 5,000 services at 20 sites, p95 ms';
    return [figures, goal(name, { atMost: 100 }, figures.filterMs.p95, !context.quick)];
  },
};

/** Runs the benchmark, or parts of it (`page:matrix`). Takes about ten minutes, three if quick (30,000 instances, 5 sites). */
export async function runPageBench(context: BenchContext): Promise<object> {
  const chosen = chosenParts(context, Object.keys(parts));
  buildPageAndShell();
  const results: Record<string, object> = {};
  const goals: Goal[] = [];
  const failed: string[] = [];
  for (const [name, measure] of Object.entries(parts)) {
    if (!chosen.includes(name)) continue;
    context.signal.throwIfAborted();
    try {
      const [figures, ...ofPart] = await measure(context);
      context.say(`${name}: ${JSON.stringify(figures)}`);
      results[name] = figures;
      goals.push(...ofPart);
    } catch (error) {
      context.say(`${name}: ${inspect(error)}`);
      failed.push(name);
    }
  }
  if (failed.length > 0) {
    throw new Error(`failed: ${failed.join(', ')}; the other parts: ${JSON.stringify(goals)}`);
  }
  return { registry: 'lab', quick: context.quick, ...results, goals };
}

function buildPageAndShell(): void {
  const vite = createRequire(import.meta.url).resolve('vite/package.json');
  const build = path.join(path.dirname(vite), 'bin', 'vite.js');
  for (const args of [[build, 'build', '-c', 'build/renderer.vite.config.ts'], ['build/main.ts']]) {
    execFileSync(process.execPath, args, { cwd: root, stdio: ['ignore', 'ignore', 'inherit'] });
  }
}
