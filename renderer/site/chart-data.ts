// The lines of a chart from the samples of a site's history.

import type { SiteHistory, SiteSample } from '../../proto/gen/syncer/control/v1/site_history.ts';
import { marksOf, type Period } from '../../proto/status/site-periods.ts';

export type Figure = Exclude<keyof SiteSample, 'timeMs'>;
/** As uPlot takes them: the times, and the values of two lines. `null` breaks a line. */
export type Lines = [number[], (number | null)[], (number | null)[]];

const hourMs = 3_600_000;

/** Returns the last day, or less while the history is so short that it would be a dot at the edge. */
export function chartPeriod({ nowMs, spans }: SiteHistory): Period {
  const ageMs = nowMs - (spans[0]?.fromMs ?? 0);
  const hours = [1, 6].find((some) => some * hourMs >= ageMs) ?? 24;
  return { fromMs: nowMs - hours * hourMs, toMs: nowMs };
}

/** A line is broken where its figure was not measured, also if that was only so between two samples. */
export function linesOf(
  history: SiteHistory,
  figures: readonly [Figure, Figure],
  isOwn: boolean,
): Lines {
  const { samples, spans, stepMs, nowMs } = history;
  // Copies are counted in the registry here, and a delay needs changes that flow.
  const uncounted = ['unknown', ...(isOwn ? ['away', 'registry'] : ['local-registry'])];
  const breaks = marksOf(spans, { fromMs: 0, toMs: nowMs }).filter(
    ({ state, fromMs, toMs, durationMs }) =>
      // A merged span does not say when within it the state held.
      durationMs === toMs - fromMs &&
      (figures[0] === 'delayInMs' ? state !== 'held' : uncounted.includes(state)),
  );
  const points = samples.flatMap((sample, index): SiteSample[] => {
    const [fromMs, toMs] = [samples[index - 1]?.timeMs ?? sample.timeMs, sample.timeMs];
    const isBroken =
      toMs - fromMs > 2 * stepMs || breaks.some((one) => one.fromMs >= fromMs && one.toMs <= toMs);
    return isBroken ? [{ timeMs: (fromMs + toMs) / 2 }, sample] : [sample];
  });
  const line = (figure: Figure) => points.map((point) => point[figure] ?? null);
  return [points.map(({ timeMs }) => timeMs), line(figures[0]), line(figures[1])];
}

/** Returns the indexes of values without a neighbour, which no line would show. */
export function loneValues(values: ArrayLike<number | null | undefined>): number[] {
  const has = (index: number): boolean => typeof values[index] === 'number';
  return Array.from(values, (_, index) => index).filter(
    (index) => has(index) && !has(index - 1) && !has(index + 1),
  );
}

/** Returns four or so round times of the reader's day. */
export function timeTicks({ fromMs, toMs }: Period): number[] {
  const quarterMs = hourMs / 4;
  const minutes = toMs - fromMs > 6 * hourMs ? 360 : toMs - fromMs > hourMs ? 60 : 15;
  const ticks: number[] = [];
  for (let ms = Math.ceil(fromMs / quarterMs) * quarterMs; ms <= toMs; ms += quarterMs) {
    const date = new Date(ms);
    if ((date.getHours() * 60 + date.getMinutes()) % minutes === 0) ticks.push(ms);
  }
  return ticks;
}

/** Returns round whole values from 0 to at least `max`, in at most four steps. */
export function valueTicks(max: number): number[] {
  const least = Math.max(1, max / 4);
  const power = 10 ** Math.floor(Math.log10(least));
  const step = power * ([1, 2, 5].find((factor) => factor * power >= least) ?? 10);
  return Array.from({ length: Math.max(1, Math.ceil(max / step)) + 1 }, (_, index) => index * step);
}
