import { describe, expect, it } from 'vitest';
import { localOverrides } from '../../store/overrides.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { Pauses } from './pauses.ts';
import { SilenceClock } from './silence-clock.ts';

describe('a pause', () => {
  const state = new Map<string, string>();
  const orders = localOverrides({
    putState: (key: string, value: string) => void state.set(key, value),
    deleteState: (key: string) => void state.delete(key),
  });
  const clock = new VirtualClock();
  /** As after a restart. */
  const read = (): Pauses => {
    const pauses = new Pauses(orders, clock);
    for (const [key, value] of state) pauses.take(key, value);
    return pauses;
  };

  it('holds everything for a review, which ends once and leaves other pauses', ({
    onTestFinished,
  }) => {
    onTestFinished(() => state.clear());
    const reviewed = () => Object.assign(read(), { needsReview: () => 'rules' as const });
    read().pause('beijing', undefined);
    expect([reviewed().reviewReason, reviewed().stopsExportTo('wuxi')]).toEqual(['rules', true]);
    reviewed().resume('wuxi');
    expect(reviewed().of('wuxi')).toBeDefined();
    // What 0.5.0 reads after a failed trial.
    expect(read().all).toBeUndefined();

    reviewed().resume(undefined);
    const after = reviewed();
    expect([after.reviewReason, after.all, after.of('wuxi')]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
    expect(after.of('beijing')).toBeDefined();
  });

  it('survives a restart, and ends by itself if it has an end', () => {
    const sinceMs = clock.nowMs();
    read().pause('beijing', undefined);
    read().pause('shanghai', sinceMs + 60_000);
    clock.advance(30_000);
    // A new end does not change the beginning.
    read().pause('beijing', sinceMs + 7_200_000);
    expect(read().of('beijing')).toEqual({ sinceMs, untilMs: sinceMs + 7_200_000 });
    expect(read().endDue()).toEqual([]);
    clock.advance(30_000);
    expect(read().endDue()).toEqual(['shanghai']);
    expect(read().of('shanghai')).toBeUndefined();
    expect(read().of('beijing')).toBeDefined();
  });

  it('of an earlier version still counts, with an unknown start', () => {
    state.set('paused/lab', 'true');
    state.set('paused-all', 'true');
    expect(read().of('lab')).toEqual({});
    expect(read().all).toEqual({});
    read().resume(undefined);
    expect(state.size).toBe(0);
  });
});

it('stops the export only on request, also at another replica and for a successor', () => {
  const clock = new VirtualClock();
  const overrides = localOverrides({ putState: () => undefined, deleteState: () => undefined });
  const [here, replica] = [new Pauses(overrides, clock), new Pauses(overrides, clock)];
  overrides.onWrite((key, value) => replica.take(key, value));
  replica.successions = new Map([['b-2', { predecessors: ['b'], isProven: true }]]);
  const stopped = () => ['b', 'b-2', 'c'].filter((site) => replica.stopsExportTo(site));
  here.pause('b', undefined);
  expect(stopped()).toEqual([]);
  here.pause('b', undefined, 'both');
  here.pause('b', clock.nowMs() + 1_000);
  expect(stopped()).toEqual(['b', 'b-2']);
  here.pause('b', undefined, 'import');
  expect(stopped()).toEqual([]);
  here.pause(undefined, undefined, 'both');
  expect(stopped()).toHaveLength(3);
});

describe('with a wrong wall clock', () => {
  const yearMs = 365 * 86_400_000;

  it.each([
    [-yearMs, yearMs + 20_000, 10_000],
    [-yearMs, 0, 30_000],
    [0, yearMs, 30_000],
    [0, -yearMs, 30_000],
  ])('a pause ends when it says: %i ms off, then set by %i', (offMs, setMs, leftMs) => {
    const clock = new VirtualClock();
    const overrides = localOverrides({ putState: () => undefined, deleteState: () => undefined });
    const pauses = new Pauses(overrides, clock);
    const sinceMs = clock.nowMs();
    clock.jumpWallClock(offMs);
    pauses.take('paused/hub', JSON.stringify({ sinceMs, untilMs: sinceMs + 30_000 }));
    clock.jumpWallClock(setMs);
    expect(pauses.of('hub')?.untilMs).toBe(clock.nowMs() + leftMs);
    clock.advance(leftMs - 1);
    expect(pauses.endDue()).toEqual([]);
    clock.advance(1);
    expect(pauses.endDue()).toEqual(['hub']);
  });

  it('an absence lasts no longer than was announced', () => {
    const clock = new VirtualClock();
    const heardMs = clock.nowMs() + yearMs;
    expect(new SilenceClock(clock, heardMs, heardMs + 30_000).silentForMs).toBe(-30_000);
  });
});
