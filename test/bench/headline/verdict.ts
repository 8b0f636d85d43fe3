// Judges whether a figure is worse than the last accepted one by more than the noise. Figures with a limit in the same
// run are compared as a share of it, so that a busy or different machine matters less.

import { distribution } from '../statistics.ts';

/** One figure, measured several times in one run. */
export interface Figure {
  readonly name: string;
  readonly unit: string;
  readonly better: 'less' | 'more';
  readonly samples: readonly number[];
  /** What another program reaches in the same run; empty if there is none. */
  readonly limits: readonly number[];
}

/** What is kept of an accepted run. */
export interface Accepted {
  /** The figure, or its share of the limit. */
  readonly level: number;
  /** How far samples were from it, as a share of it. */
  readonly noise: number;
}

export interface Verdict extends Accepted {
  readonly measured: number;
  readonly limit: number | undefined;
  /** `undefined` if nothing was accepted yet, or nothing was measured. */
  readonly isWorse: boolean | undefined;
}

/** The samples of one process may all be alike, while the next process takes a megabyte more. */
const leastNoise = 0.02;

/** Judges a figure; `accepted` is from the last accepted run, if there was one. */
export function judge(
  { samples, limits, better }: Figure,
  accepted: Accepted | undefined,
): Verdict {
  const measured = distribution(samples).p50;
  const limit = limits.length === 0 ? undefined : distribution(limits).p50;
  const levels = samples.map((sample, index) =>
    limit === undefined ? sample : sample / (limits[index] ?? limit),
  );
  const level = limit === undefined ? measured : measured / limit;
  const noise = Math.max(0, ...levels.map((each) => Math.abs(each - level))) / level;
  const isKnown = accepted !== undefined && Number.isFinite(level);
  const room = 1 + Math.max(leastNoise, noise + (accepted?.noise ?? 0));
  const isWorse =
    better === 'less'
      ? level > (accepted?.level ?? 0) * room
      : level * room < (accepted?.level ?? 0);
  return { measured, limit, level, noise, isWorse: isKnown ? isWorse : undefined };
}
