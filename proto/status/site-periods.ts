// Turns the spans of a site's history into the cells of a strip, its totals, and the marks above strips and charts.

import type { StateSpan } from '../gen/syncer/control/v1/site_history.ts';

/** The worst first. */
const tones = {
  silent: 'silent',
  refused: 'bad',
  'local-registry': 'warn',
  registry: 'warn',
  held: 'held',
  paused: 'paused',
  away: 'off',
  /** A gap between two recorded times. */
  unknown: 'unknown',
  connected: 'good',
} as const;
type PastState = keyof typeof tones;
const states = Object.keys(tones) as PastState[];

/** A shorter gap is the time that a syncer needs to start, or to take the lead. */
const shortestGapMs = 10_000;

export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface Total {
  readonly state: PastState;
  readonly tone: (typeof tones)[PastState];
  readonly durationMs: number;
  readonly count: number;
}

export interface Summary extends Period {
  /** The worst first. */
  readonly totals: readonly Total[];
  readonly problems: readonly Total[];
  /** Not part of `totals`. */
  readonly gaps: Total | undefined;
  /** The time of which the state is known. */
  readonly recordedMs: number;
}

export interface Mark extends Total, Period {
  /** Where its sign stands. */
  readonly placeMs: number;
}

/** Adds up the time in each state. A merged span counts as if its time were spread evenly. */
export function summarize(spans: readonly StateSpan[], period: Period): Summary {
  const parts = marksWithin(spans, period);
  const all = states.flatMap((state) => {
    const own = parts.filter((part) => part.state === state);
    if (own.length === 0) return [];
    const count = Math.max(1, sum(own.map((part) => part.count)));
    return { state, tone: tones[state], count, durationMs: sum(own.map((one) => one.durationMs)) };
  });
  const totals = all.filter(({ state }) => state !== 'unknown');
  return {
    ...period,
    totals,
    gaps: all.find(({ state }) => state === 'unknown'),
    problems: totals.filter(({ state }) => state !== 'connected'),
    recordedMs: sum(totals.map(({ durationMs }) => durationMs)),
  };
}

/**
 * Returns the share of the recorded time in which the site was connected, or for this site itself, in which it
 * ran and its registry answered. A pause does not break a stream. This site has probably crashed or slept in a gap, so with
 * one its share is only a lower bound.
 */
export function connectedShare(
  { totals, recordedMs, gaps }: Summary,
  isOwn: boolean,
): { readonly share: number; readonly ofMs: number; readonly isLowerBound: boolean } | undefined {
  if (recordedMs === 0) return undefined;
  const broken: readonly PastState[] = [isOwn ? 'registry' : 'silent', 'away'];
  const lostMs = sum(totals.flatMap((one) => (broken.includes(one.state) ? one.durationMs : [])));
  const ofMs = recordedMs + (isOwn ? (gaps?.durationMs ?? 0) : 0);
  return { share: (recordedMs - lostMs) / ofMs, ofMs, isLowerBound: ofMs > recordedMs };
}

/** Returns the problems and gaps within a period, in order. */
export function marksOf(spans: readonly StateSpan[], period: Period): readonly Mark[] {
  return marksWithin(spans, period).filter(({ state }) => state !== 'connected');
}

/** Returns the marks that get a sign, at least `distanceMs` apart. The worst and longest are chosen first. */
export function spaced(marks: readonly Mark[], distanceMs: number): readonly Mark[] {
  const chosen: Mark[] = [];
  const byWeight = marks.toSorted(
    (a, b) => states.indexOf(a.state) - states.indexOf(b.state) || b.durationMs - a.durationMs,
  );
  for (const mark of byWeight) {
    if (chosen.every(({ placeMs }) => Math.abs(placeMs - mark.placeMs) >= distanceMs))
      chosen.push(mark);
  }
  return chosen.sort((a, b) => a.placeMs - b.placeMs);
}

/** Returns 96 quarters of an hour. The last one contains `nowMs`. */
export function lastQuarters(nowMs: number): readonly Period[] {
  const quarterMs = 900_000;
  const lastMs = Math.floor(nowMs / quarterMs) * quarterMs;
  return periods(96, (offset) => lastMs + offset * quarterMs);
}

/** Returns 30 days of the reader's calendar, which need not have 24 hours. The last one is today. */
export function lastDays(nowMs: number): readonly Period[] {
  const now = new Date(nowMs);
  return periods(30, (offset) =>
    new Date(now.getFullYear(), now.getMonth(), now.getDate() + offset).getTime(),
  );
}

/** Returns the time from the first period to the last. */
export function wholeOf(all: readonly Period[]): Period {
  return { fromMs: all[0]?.fromMs ?? 0, toMs: all.at(-1)?.toMs ?? 0 };
}

/** Returns since when the site has been in sync without a break, if it is now. */
export function connectedSinceMs(spans: readonly StateSpan[]): number | undefined {
  const last = spans.at(-1);
  // After a gap, the beginning is that of the recording, not of the state.
  const isWhole = last?.state === 'connected' && last.durationMs === last.toMs - last.fromMs;
  return isWhole && last.count > 0 ? last.fromMs : undefined;
}

function periods(count: number, startOf: (offset: number) => number): readonly Period[] {
  return Array.from({ length: count }, (_, index) => ({
    fromMs: startOf(index - count + 1),
    toMs: startOf(index - count + 2),
  }));
}

function withGaps(spans: readonly StateSpan[]): StateSpan[] {
  let fromMs = spans[0]?.fromMs ?? 0;
  return spans.flatMap((span) => {
    const durationMs = span.fromMs - fromMs;
    const gap = { state: 'unknown', fromMs, toMs: span.fromMs, durationMs, count: 1 };
    fromMs = Math.max(fromMs, span.toMs);
    return durationMs < shortestGapMs ? span : [gap, span];
  });
}

/** A state of a newer daemon is left out, like a time that was not recorded. */
function marksWithin(spans: readonly StateSpan[], period: Period): Mark[] {
  return withGaps(spans).flatMap((span) => {
    const state = states.find((known) => known === span.state);
    const fromMs = Math.max(span.fromMs, period.fromMs);
    const toMs = Math.min(span.toMs, period.toMs);
    if (state === undefined || toMs <= fromMs) return [];
    const share = (toMs - fromMs) / (span.toMs - span.fromMs);
    const count = Math.ceil(span.count * share);
    const durationMs = span.durationMs * share;
    return { state, tone: tones[state], fromMs, toMs, placeMs: fromMs, durationMs, count };
  });
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
