// Benchmark: how long every command, method of the HTTP API and page takes at sites of several shapes, and how long the
// daemon is busy for it. The figures are the slowest of each kind; the result file has all.

import type { Browser } from 'playwright';
import { launchBrowser } from '../../ui/support/browser.ts';
import { ensurePage } from '../../web/page.ts';
import { chosenParts, goal, type BenchContext, type Figure, type Step } from '../bench.ts';
import { distribution } from '../statistics.ts';
import { timeCommand, timePages, timeRequest, type Timing } from './ask.ts';
import { apiQuestionsAt, commandsAt } from './questions.ts';
import { shapes, startPool, type AskedSite, type Pool } from './sites.ts';

type ShapeName = keyof typeof shapes;
type Timings<Kind> = Record<string, Kind>;
type CommandTiming = Awaited<ReturnType<typeof timeCommand>>;
type RequestTiming = Awaited<ReturnType<typeof timeRequest>>;

interface Answers {
  readonly commands: Timings<CommandTiming>;
  readonly requests: Timings<RequestTiming>;
  readonly load: Timing;
  readonly pages: Timings<Timing>;
}

/** As multiples of an empty Node program. */
const commandGoals = { small: 5, large: 12 };
const planFactor = 3;
const busyGoalMs = 250;
const pageGoalMs = 1_000;
/** Each pair differs by a factor of ten in one thing. */
const pairs = [
  ['service-1000', 'service-10000'],
  ['rules-100', 'rules-1000'],
] as const;
const growthGoal = 11;
/** The system counts processor time in steps of 10 ms. */
const leastProcessorMs = 10;

/** Runs the benchmark, or some of its shapes (`answers:large`). Takes about 20 minutes. */
export async function runAnswersBench(context: BenchContext): Promise<object> {
  ensurePage();
  await using browser = await launchBrowser();
  const results = new Map<ShapeName, Answers>();
  for (const name of chosenParts(context, Object.keys(shapes)) as ShapeName[]) {
    context.say(name);
    await using pool = await startPool(context, shapes[name]);
    results.set(name, await askAll(context, pool, browser, name in commandGoals));
  }
  const goals = [...results].flatMap(([name, { commands, requests, pages }]) => {
    const [busy, busyMs] = worstOf({ ...commands, ...requests, ...pages }, (each) => each.busyMs);
    const [page, pageMs] = worstOf(pages, ({ ms }) => ms);
    return [
      goal(`${name}: busy for ${busy}, ms`, { atMost: busyGoalMs }, busyMs),
      goal(`${name}: page ${page}, ms`, { atMost: pageGoalMs }, pageMs),
    ];
  });
  for (const [fewer, more] of pairs) {
    const [before, after] = [results.get(fewer)?.requests, results.get(more)?.requests];
    if (before === undefined || after === undefined) continue;
    const [request, factor] = worstOf(
      after,
      ({ processorMs }, name) =>
        processorMs / Math.max(leastProcessorMs, before[name]!.processorMs),
    );
    goals.push(goal(`${more} ÷ ${fewer}: processor, ${request}`, { atMost: growthGoal }, factor));
  }
  return {
    registry: 'lab',
    figures: [...results].flatMap(([name, { commands }]) => commandFigures(name, commands)),
    goals,
    shapes: Object.fromEntries(results),
  };
}

/** The commands at the small site, for the headline benchmark. */
export const commandsStep: Step = async (context) => {
  ensurePage();
  await using pool = await startPool(context, shapes.small);
  return commandFigures('small', await askCommands(context, pool, 'copies', pool.importer, true));
};

async function askAll(
  context: BenchContext,
  pool: Pool,
  browser: Browser,
  hasAllCommands: boolean,
): Promise<Answers> {
  const [commands, requests]: [Answers['commands'], Answers['requests']] = [{}, {}];
  const turns = context.quick ? 1 : 3;
  for (const [place, site] of [
    ['copies', pool.importer],
    ['own', pool.origin],
  ] as const) {
    for (const question of await apiQuestionsAt(site)) {
      context.signal.throwIfAborted();
      requests[`api/${question.name} (${place})`] = await timeRequest(site, question, turns);
    }
    // The requests have shown what a command would add at the other site.
    if (hasAllCommands || site === pool.importer)
      Object.assign(commands, await askCommands(context, pool, place, site, hasAllCommands));
  }
  return { commands, requests, ...(await timePages(browser, pool.importer, turns)) };
}

async function askCommands(
  { quick, signal }: BenchContext,
  pool: Pool,
  place: string,
  site: AskedSite,
  isAll: boolean,
): Promise<Timings<CommandTiming>> {
  const timings: Timings<CommandTiming> = {};
  const directly = ({ measured }: AskedSite) => ['--data-dir', measured.daemon.dataDir];
  for (const [name, words] of commandsAt(site, isAll)) {
    signal.throwIfAborted();
    const ways: Record<string, readonly string[]> = { '': directly(site) };
    // The way adds the same to every command.
    if (site === pool.importer && ['status', 'instances', 'plan --rules RULES'].includes(name)) {
      ways[' --url'] = ['--url', site.url];
      if (pool.isManaged) ways[' --at'] = [...directly(pool.origin), '--at', 'shanghai'];
    }
    for (const [way, flags] of Object.entries(ways)) {
      const line = [...words, ...flags];
      timings[`${name}${way} (${place})`] = await timeCommand(
        site,
        line,
        quick ? 1 : isAll ? 5 : 3,
      );
    }
  }
  return timings;
}

function commandFigures(shape: ShapeName, commands: Timings<CommandTiming>): Figure[] {
  const timesLimit = commandGoals[shape === 'small' ? 'small' : 'large'];
  const byKind = Map.groupBy(Object.entries(commands), ([name]) => name.includes('--rules'));
  const emptyMs = distribution(Object.values(commands).map((each) => each.emptyMs)).p50;
  return Array.from(byKind, ([isPlan, entries]) => {
    const [name, ms] = worstOf(Object.fromEntries(entries), (each) => each.ms);
    return {
      name: `${shape}: syncer ${name}`,
      unit: 'ms',
      measured: ms,
      limit: { of: 'empty Node', value: emptyMs },
      goal: { timesLimit: timesLimit * (isPlan ? planFactor : 1) },
    };
  });
}

function worstOf<Kind>(
  timings: Timings<Kind>,
  valueOf: (timing: Kind, name: string) => number,
): readonly [name: string, value: number] {
  return Object.entries(timings)
    .map(([name, timing]) => [name, valueOf(timing, name)] as const)
    .reduce((worst, each) => (each[1] > worst[1] ? each : worst));
}
