// Judges a situation by calls:
// 1. A call that works without the syncer works with it.
// 2. What `why` calls reachable can be called.
// 3. Where the framework prevents that, `why` names the framework and the cause, and its remedy works.

import { expect, vi } from 'vitest';
import { pullMs } from './framework.ts';
import { remedies } from './remedies.ts';
import {
  ages,
  placements,
  type Age,
  type Cause,
  type Failures,
  type Placement,
} from './results.ts';
import type { Situation } from './situations.ts';
import { limitMs, type World } from './world.ts';

interface Cell {
  readonly placement: Placement;
  readonly age: Age;
}

const cells = placements.flatMap((placement) => ages.map((age): Cell => ({ placement, age })));
const keyOf = ({ placement, age }: Cell) => `${placement}, ${age}` as const;
const calls = 10;
/** A mere warning explains failed calls only after this many rounds. */
const rounds = 4;

/** Returns the cells that pass only by rule 3. Rejects if one passes by no rule. */
export async function judge(
  world: World,
  situation: Situation,
  known: Failures | undefined,
): Promise<Failures> {
  const failures: Failures = {};
  // No registry shows whether these apply, so `why` only warns of them.
  const warnings = situation.localBuild ? ['fixed-contract'] : ['instance-id'];
  const look = async (cell: Cell): Promise<void> => {
    const mayFail = known === undefined || keyOf(cell) in known;
    let round = 0;
    await patiently(async () => {
      try {
        await expectCalls(world, situation, cell);
      } catch (error) {
        const cause = mayFail
          ? await causeOf(world, cell, ++round < rounds ? [] : warnings)
          : undefined;
        if (cause === undefined) throw error;
        failures[keyOf(cell)] = cause;
        console.info(`${cause}: ${String(error)}`);
      }
    });
  };
  await Promise.all(cells.map(look));

  for (const placement of placements) {
    const works = ages.every((age) => !(keyOf({ placement, age }) in { ...known, ...failures }));
    if (works) await patiently(() => expectVerdict(world, placement));
  }
  for (const cause of new Set(Object.values(failures))) await remedies[cause](world);
  for (const cell of cells.filter((each) => keyOf(each) in failures))
    await patiently(() => expectCalls(world, situation, cell));
  return failures;
}

async function expectCalls(
  world: World,
  { build, localBuild }: Situation,
  cell: Cell,
): Promise<void> {
  const { placement, age } = cell;
  const { local, far } = world.answersOf(placement);
  // Only a caller that was built after an operation calls it, and only once every instance has it.
  const operation =
    build?.contract === 'extended' && placement === 'alone' && age === 'new' ? 'more' : 'who';
  const call = () => world.callerOf(age).call(world.nameOf(placement), operation).catch(String);
  if (local === undefined && far === undefined) {
    // Nothing has to answer, but the caller may remember the attempt.
    await call();
    return;
  }
  const answers = await Promise.all(Array.from({ length: calls }, call));
  const wrong = answers.filter((answer) => answer !== local && answer !== far);
  if (wrong.length > 0)
    throw new Error(`${keyOf(cell)}: ${wrong.length} of ${calls} calls: ${wrong[0]}`);
  if (localBuild !== undefined && local !== undefined) expect(answers).toContain(local);
}

/** Where no call fails, `why` says "reachable" exactly if there is something to call. */
async function expectVerdict(world: World, placement: Placement): Promise<void> {
  const { reachable, code, frameworks } = await world.why(placement);
  const { local, far } = world.answersOf(placement);
  const said = `${placement}: ${code} ${frameworks.map(({ cause }) => cause).join()}`;
  expect(reachable, said).toBe((local ?? far) !== undefined);
}

async function causeOf(
  world: World,
  { placement }: Cell,
  warnings: readonly string[],
): Promise<Cause | undefined> {
  const { frameworks } = await world.why(placement);
  const { knownAs } = world.framework;
  const own = frameworks.filter(({ framework }) => framework === knownAs);

  const cause = (
    own.find(({ blocking }) => blocking) ?? own.find((each) => warnings.includes(each.cause))
  )?.cause;
  return Object.keys(remedies).find((each): each is Cause => each === cause);
}

async function patiently(check: () => Promise<void>): Promise<void> {
  await vi.waitFor(check, { timeout: limitMs, interval: pullMs });
}
