// Shrinks a failing history by delta debugging. A run takes minutes, so several candidates run at once, the likely ones
// first, and the model alone drops the steps that have become impossible.

import type { Failure, History, SiteLayout, Step } from './history.ts';
import { createModel } from './model/model.ts';
import { groups, play, recovery } from './operations/index.ts';

export interface ShrinkOptions {
  readonly stillFails: (candidate: History) => Promise<boolean>;
  readonly jobs: number;
  /** It ends with the best history so far after this many runs. */
  readonly maxRuns: number;
}

/** Something that can be left out: a step, the id of a site, or `id.key` of its layout. */
type Part = Step | string;

export async function shrink(
  failing: History,
  failure: Failure,
  options: ShrinkOptions,
): Promise<History> {
  const history = { ...failing, steps: failing.steps.slice(0, failure.stepCount) };
  const verdicts = new Map([[JSON.stringify(history), Promise.resolve(true)]]);
  let dropped: readonly Part[] = [];
  const failsWithout = (parts: readonly Part[]): Promise<boolean> => {
    const candidate = without(history, [...dropped, ...parts]);
    const members = candidate.sites.filter(({ isUninvited }) => isUninvited !== true);
    if (members.length < 2) return Promise.resolve(false);
    const key = JSON.stringify(candidate);
    if (!verdicts.has(key)) verdicts.set(key, options.stillFails(candidate));
    return verdicts.get(key)!;
  };

  const queue = likelyIrrelevant(history, failure).filter((parts) => parts.length > 0);
  while (queue.length > 0 && verdicts.size <= options.maxRuns) {
    const batch = queue
      .splice(0, options.jobs)
      .map((parts) => parts.filter((part) => !dropped.includes(part)));
    const results = await Promise.all(batch.map(failsWithout));
    const irrelevant = batch.filter((_, index) => results[index]);
    // Two parts may each be enough for the failure.
    if (irrelevant.length > 1 && !(await failsWithout(irrelevant.flat())))
      queue.unshift(...irrelevant.splice(1));
    dropped = [...dropped, ...irrelevant.flat()];
    for (const parts of batch.filter((one, index) => results[index] === false && one.length > 1)) {
      const half = Math.ceil(parts.length / 2);
      queue.push(parts.slice(0, half), parts.slice(half));
    }
  }
  return dropped.length === 0 ? history : without(history, dropped);
}

function likelyIrrelevant({ sites, steps }: History, failure: Failure): (readonly Part[])[] {
  const guests = sites.slice(1).map(({ id }) => id);
  const features = sites.flatMap(({ id, ...rest }) =>
    Object.keys(rest).map((key) => `${id}.${key}`),
  );
  const isNetwork = (feature: string): boolean => feature.endsWith('.network');
  return [
    guests.filter((id) => !failure.sites.includes(id)),
    features.filter((feature) => !isNetwork(feature)),
    ...groups.map((group) => steps.filter((step) => step.do in group)),
    steps.filter((step) => step.do === recovery),
    features.filter(isNetwork),
    guests.filter((id) => failure.sites.includes(id)),
  ];
}

function without(history: History, parts: readonly Part[]): History {
  const simplified = (site: SiteLayout): SiteLayout => ({
    id: site.id,
    ...Object.fromEntries(
      Object.entries(site).filter(([key]) => !parts.includes(`${site.id}.${key}`)),
    ),
  });
  return possibleSteps({
    ...history,
    sites: history.sites.filter(({ id }) => !parts.includes(id)).map(simplified),
    steps: history.steps.filter(
      (step) => ![step, step.at, step.other ?? step.at].some((part) => parts.includes(part)),
    ),
  });
}

/** Leaves out the steps that are impossible if all before them succeed. */
export function possibleSteps(history: History): History {
  const model = createModel(history);
  return { ...history, steps: history.steps.filter((step) => play(model, step) !== undefined) };
}
