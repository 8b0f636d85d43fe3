// The overload soak as a benchmark: with syncers, or with a bare mirror in their place.

import { fileURLToPath } from 'node:url';
import {
  limitMs,
  overloadMissing,
  runOverload,
  scale,
  startSyncers,
} from '../../interop/soak/overload.ts';
import { unexplainedSeconds, type Episode } from '../../support/checker/consumers-log.ts';
import {
  benchRegistryKind,
  chosenParts,
  goal,
  type BenchContext,
  type Figure,
  type Goal,
} from '../bench.ts';
import { program } from '../measured-daemon.ts';
import { round } from '../statistics.ts';
import { startBareMirror } from './bare-mirror.ts';

/** Each part takes five minutes, so `bare` runs only by name. */
export async function runOverloadBench(context: BenchContext): Promise<object> {
  if (overloadMissing !== undefined) return { leftOut: [overloadMissing] };
  const parts = context.parts.length > 0 ? chosenParts(context, ['syncers', 'bare']) : ['syncers'];
  const isJudged = scale >= 1;
  const figures: Figure[] = [];
  const goals: Goal[] = [];
  const failures: string[] = [];
  for (const part of parts) {
    const { log, problems, logs } = await runPart(context, part);
    const oldest = Math.max(0, ...[...log.worstAges.values()].map(({ ageMs }) => ageMs / 1_000));
    const name = `overload, ${part}`;
    goals.push(
      goal(
        `${name}: oldest dead or missing copy, s`,
        { atMost: limitMs / 1_000 },
        oldest,
        isJudged,
      ),
      goal(`${name}: problems that fail the soak`, { atMost: 0 }, problems.length, isJudged),
    );
    const dead = `${name}: dead copies of Nacos' instances`;
    figures.push(
      { ...deadCopies(dead, log.episodes, unexplainedSeconds), goal: { atMost: 0 } },
      deadCopies(
        `${dead}, with the outages`,
        log.episodes,
        (one) => (one.toMs - one.fromMs) / 1_000,
      ),
    );
    if (part === 'syncers' && problems.length > 0) failures.push(`the soak; see ${logs}report.log`);
  }
  return { registry: benchRegistryKind(), quick: !isJudged, figures, goals, failures };
}

async function runPart(context: BenchContext, part: string) {
  const folder = `../results/overload-${part}-${new Date().toISOString().replaceAll(':', '')}/`;
  const logs = fileURLToPath(new URL(folder, import.meta.url));
  context.say(`the logs are in ${logs}`);
  await using stack = new AsyncDisposableStack();
  const run = { stack, logs };
  const outcome = await runOverload(run, {
    start: async (sites) =>
      part === 'bare' ? startBareMirror(run, sites) : startSyncers(run, sites, program),
    say: (line) => context.say(line),
    signal: context.signal,
  });
  return { ...outcome, logs };
}

function deadCopies(
  name: string,
  episodes: readonly Episode[],
  secondsOf: (episode: Episode) => number,
): Figure {
  const total = (isOfNacos: boolean): number =>
    round(
      episodes
        .filter(({ kind, origin }) => kind === 'dead' && (origin === 'nacos') === isOfNacos)
        .reduce((sum, episode) => sum + secondsOf(episode), 0),
    );
  const limit = { of: 'from the other kinds', value: total(false) };
  return { name, unit: 's × instances', measured: total(true), limit };
}
