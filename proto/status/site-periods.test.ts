import { expect, it, onTestFinished, vi } from 'vitest';
import {
  connectedShare,
  connectedSinceMs,
  lastDays,
  lastQuarters,
  marksOf,
  spaced,
  summarize,
} from './site-periods.ts';

const span = (state: string, fromMs: number, toMs: number, more = {}) => ({
  state,
  fromMs,
  toMs,
  durationMs: toMs - fromMs,
  count: 1,
  ...more,
});
const period = { fromMs: 0, toMs: 1_000 };

it('counts a gap neither as connected nor as silent, and a pause as connected', () => {
  const spans = [
    span('connected', -500, 200),
    span('paused', 200, 300),
    span('silent', 900, 1_000),
  ];
  const summary = summarize(spans, period);
  expect(summary.recordedMs).toBe(400);
  expect(summary.problems.map(({ state }) => state)).toEqual(['silent', 'paused']);
  expect(connectedShare(summary, false)?.share).toBe(0.75);
  expect(connectedShare(summarize([], period), false)).toBeUndefined();
});

it('holds a failed registry against this site, but not against the stream with another', () => {
  const summary = summarize([span('connected', 0, 900), span('registry', 900, 1_000)], period);
  expect([true, false].map((isOwn) => connectedShare(summary, isOwn)?.share)).toEqual([0.9, 1]);
});

it('holds its stops against this site, and gives only a lower bound after a gap', () => {
  const spans = [
    span('connected', 0, 30_000),
    span('away', 30_000, 40_000),
    span('connected', 42_000, 62_000),
    span('connected', 82_000, 102_000),
  ];
  const whole = { fromMs: -50_000, toMs: 150_000 };
  const summary = summarize(spans, whole);
  expect(marksOf(spans, whole)).toMatchObject([
    { state: 'away' },
    { state: 'unknown', fromMs: 62_000, toMs: 82_000 },
  ]);
  expect(connectedShare(summary, true)).toEqual({ share: 0.7, ofMs: 100_000, isLowerBound: true });
  expect(connectedShare(summary, false)).toMatchObject({ ofMs: 80_000, isLowerBound: false });
});

it('spreads a merged span evenly, and counts a silence across a restart once', () => {
  const merged = span('silent', -1_000, 1_000, { durationMs: 100, count: 10 });
  expect(summarize([merged], period).totals).toMatchObject([{ durationMs: 50, count: 5 }]);
  const twice = [span('silent', 0, 100), span('silent', 500, 600, { count: 0 })];
  expect(summarize(twice, period).totals).toMatchObject([{ durationMs: 200, count: 1 }]);
});

it('gives a sign to the worst of incidents that are close together', () => {
  const spans = [span('paused', 0, 10), span('silent', 10, 12), span('held', 500, 600)];
  expect(spaced(marksOf(spans, period), 50).map(({ state }) => state)).toEqual(['silent', 'held']);
});

it('follows the calendar of the reader across a change to summer time', () => {
  const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();
  // On Windows, deleting the variable would leave Berlin in force for the next test files.
  onTestFinished(() => {
    vi.stubEnv('TZ', timeZone);
    vi.unstubAllEnvs();
  });
  vi.stubEnv('TZ', 'Europe/Berlin');
  const nowMs = Date.UTC(2026, 2, 30, 12, 7);
  const hours = lastDays(nowMs).map(({ fromMs, toMs }) => (toMs - fromMs) / 3_600_000);
  expect(hours.slice(-3)).toEqual([24, 23, 24]);
  expect(lastQuarters(nowMs).at(-1)?.fromMs).toBe(Date.UTC(2026, 2, 30, 12));
});

it('says since when a site is in sync only if that beginning was seen', () => {
  expect(connectedSinceMs([span('silent', 0, 5), span('connected', 5, 9)])).toBe(5);
  expect(connectedSinceMs([span('connected', 5, 9, { count: 0 })])).toBeUndefined();
  expect(connectedSinceMs([span('silent', 5, 9)])).toBeUndefined();
});
