// Turns a seed into a pool and a history. It plays the steps in the model alone, as if every command succeeded.

import { randomInt, seededRandom, type Random } from '../../daemon/support/random.ts';
import { pairsOf, situationsAt } from './coverage.ts';
import {
  networks,
  policies,
  type History,
  type Layout,
  type SiteLayout,
  type Step,
} from './history.ts';
import { createModel, hasReplicas, type Model } from './model/model.ts';
import { choicesAt, operations, placeOf, play, recovery } from './operations/index.ts';
import type { Choice } from './operations/operation.ts';
import { exportRules } from './operations/rules.ts';

export interface Wishes {
  readonly steps: number;
  /** By default, the seed chooses. */
  readonly sites?: number | undefined;
  /** Some sites run the last release. */
  readonly withReleased?: boolean;
  /** The pairs to prefer. */
  readonly wanted?: ReadonlySet<string>;
  /** Pairs that are known to fail, and would hide what follows them. They are only taken if they are wanted. */
  readonly avoided?: readonly string[];
}

export interface Plan {
  readonly history: History;
  readonly pairs: ReadonlySet<string>;
  readonly machines: number;
}

interface Candidate {
  readonly step: Step;
  readonly choices: readonly Choice[];
  readonly pairs: readonly string[];
}

const ids = ['oslo', 'lima', 'rome', 'baku', 'doha', 'suva'];
/** Small pools find most faults, and cost the least. */
const sizes = [2, 2, 2, 2, 2, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 6];
/** The longest is enough for a site to become silent. */
const pausesMs = [undefined, undefined, undefined, 0, 0, 300, 300, 1_000, 2_000, 7_000];
/** Over all drafts of a history. A short one reaches a rare pair less often, and so needs more drafts. */
const draftedSteps = 2_400;

const pick = <Item>(random: Random, items: readonly Item[]): Item =>
  items[randomInt(random, items.length)]!;

export function generate(seed: number, wishes: Wishes): Plan {
  const random = seededRandom(seed);
  const { wanted = new Set(), withReleased = false, sites = pick(random, sizes) } = wishes;
  const fresh = (): History => ({ ...layoutOf(random, sites, withReleased), steps: [] });
  const worth = ({ pairs, machines }: Plan): number =>
    [...pairs].filter((pair) => wanted.has(pair)).length / Math.sqrt(machines);
  const drafts = draftedSteps / wishes.steps;
  let best = continued(random, fresh(), wishes);
  // A rare pair needs several steps in the right order. So it tries many histories, and then other endings for the best.
  for (let count = 0; wanted.size > 0 && count < 2 * drafts; count += 1) {
    const steps = best.history.steps.slice(0, randomInt(random, wishes.steps));
    const plan = continued(random, count < drafts ? fresh() : { ...best.history, steps }, wishes);
    if (worth(plan) >= worth(best)) best = plan;
  }
  return best;
}

/** Returns the pairs that were on offer anywhere in many long histories. */
export function possiblePairs(withReleased: boolean): ReadonlySet<string> {
  const random = seededRandom(0);
  const possible = new Set<string>();
  for (let count = 0; count < 150; count += 1) {
    const start = { ...layoutOf(random, 3, withReleased), steps: [] };
    continued(random, start, { steps: 80 }, ({ pairs }) =>
      pairs.forEach((pair) => possible.add(pair)),
    );
  }
  return possible;
}

/** Adds random steps to a history. */
function continued(
  random: Random,
  start: History,
  wishes: Wishes,
  onOffer: (candidate: Candidate) => void = () => undefined,
): Plan {
  const model = createModel(start);
  const steps = [...start.steps];
  const pairs = new Set(steps.flatMap((step) => play(model, step)!));
  // Features only meet if they happen at one site.
  const focus = steps.at(-1)?.at ?? pick(random, start.sites).id;
  // Swarm testing: without some operations, the others get further.
  const disabled = Object.keys(operations).filter(
    (name) => name !== 'repair' && random.next() < 0.3,
  );
  const isAvoided = (pair: string): boolean =>
    wishes.avoided?.includes(pair) === true && wishes.wanted?.has(pair) !== true;
  const weightOf = ({ step, pairs: own }: Candidate): number => {
    if (own.some(isAvoided)) return 0;
    const gain = own.filter((pair) => wishes.wanted?.has(pair) === true && !pairs.has(pair)).length;
    const usual = disabled.includes(step.do) ? 0 : (operations[step.do]!.weight ?? 1);
    return (usual + (15 + 5 * usual) * gain) * (step.at === focus ? 4 : 1);
  };
  const next = (): Step => {
    const isInTheMiddle = steps.length > 0 && steps.length < wishes.steps - 1;
    if (isInTheMiddle && random.next() < 0.04) return { do: recovery, at: focus };
    const candidates = candidatesIn(model);
    candidates.forEach(onOffer);
    const { step, choices } = pickByWeight(random, candidates, weightOf);
    const afterMs = pick(random, pausesMs);
    return { ...step, ...pick(random, choices), ...(afterMs !== undefined && { afterMs }) };
  };
  while (steps.length < wishes.steps) {
    steps.push(next());
    for (const pair of play(model, steps.at(-1)!)!) pairs.add(pair);
  }
  const machines = model.sites.flatMap((site) => site.machines).length;
  return { history: { ...start, steps }, pairs, machines };
}

function candidatesIn(model: Model): readonly Candidate[] {
  const candidates: Candidate[] = [];
  for (const site of model.sites) {
    for (const atFollower of hasReplicas(site) ? [false, true] : [false]) {
      const place = placeOf(model, site, atFollower);
      if (place === undefined) continue;
      const situations = situationsAt(place);
      for (const [name, operation] of Object.entries(operations)) {
        const choices = choicesAt(operation, place);
        const step = { do: name, at: site.id, ...(atFollower && { atFollower }) };
        if (choices.length > 0)
          candidates.push({ step, choices, pairs: pairsOf(name, situations) });
      }
    }
  }
  return candidates;
}

function pickByWeight<Item>(
  random: Random,
  items: readonly Item[],
  weightOf: (item: Item) => number,
): Item {
  const weights = items.map(weightOf);
  let rest = random.next() * weights.reduce((sum, weight) => sum + weight, 0);
  return items.find((_, index) => (rest -= weights[index]!) < 0) ?? items[0]!;
}

function layoutOf(random: Random, size: number, withReleased: boolean): Layout {
  const chance = (probability: number): boolean => random.next() < probability;
  const isClosed = chance(0.75);
  const present = ids.slice(0, size);
  const withReplicas = chance(0.25) ? pick(random, present) : undefined;
  const hasFastClock = withReplicas === undefined && chance(withReleased ? 0.5 : 0.7);
  const sites = present.map((id, index): SiteLayout => {
    // An open pool has no relays.
    const network = isClosed && index > 0 ? pick(random, networks) : 'direct';
    const named = pick(random, present.toSpliced(index, 1));
    const isReleased = withReleased && !hasFastClock && chance(0.3);
    return {
      id,
      ...(network !== 'direct' && { network }),
      ...(chance(0.6) && { absence: pick(random, policies.slice(1)) }),
      ...(chance(0.3) && { exports: exportRules(pick(random, ['to', 'except']), named) }),
      ...(id === withReplicas && { hasReplicas: true }),
      ...(chance(0.5) && { hasLocalAddresses: true }),
      ...(chance(0.2) && { hasNoOwnService: true }),
      ...(isReleased && { isReleased }),
      ...(isClosed && index === 2 && id !== withReplicas && chance(0.2) && { isUninvited: true }),
    };
  });
  const hasCalls = isClosed && chance(0.5);
  const mayCall = ({ isUninvited }: SiteLayout): boolean =>
    hasCalls && isUninvited !== true && chance(0.9);
  const hasManager = isClosed && chance(0.5);
  // As “Add a machine” proposes. Sites that can be dialled stay full members, because recoveries need their invitations.
  const withLimit = (site: SiteLayout): SiteLayout =>
    hasManager && site.network !== undefined ? { ...site, isLimited: true } : site;
  return {
    isClosed,
    ...(hasManager && { hasManager }),
    ...(hasFastClock && { hasFastClock }),
    sites: sites.map(withLimit).map((site) => (mayCall(site) ? { ...site, hasCalls } : site)),
  };
}
