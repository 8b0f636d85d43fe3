// Tests the concurrency limiter with models of registries. Each is filled nearly as fast as possible, and its applications
// wait at most about twice as long as without us.

import { describe, expect, it } from 'vitest';
import { sleep } from '../../support/clock.ts';
import { seededRandom } from '../../support/random.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { createBatches, createStation } from './registry-latency.fixture.ts';
import { UrgentLimit } from './urgent-limit.ts';
import { priorities } from './write-lanes.ts';
import { WriteQueue } from './write-queue.ts';
import { ConcurrencyLimiter } from './concurrency-limiter.ts';

interface Model {
  readonly sideBySide: number;
  /** Returns how long one call takes. `chance` gives numbers from 0 to 1. */
  readonly serviceMs: (chance: () => number, nowMs: number, writes: number) => number;
  readonly writesPerCall?: number;
  readonly writes: number;
  readonly priority?: number;
}

/** Round trip between us and the registry. */
const networkMs = 0.2;
/** How often an application calls: rarely, so that it measures without adding load. */
const applicationEveryMs = 50;
/** How many calls the driver has in flight if it combines writes. */
const callsInFlight = 2;

interface Seen {
  readonly seconds: number;
  /** The share of the time in which the registry was working. */
  readonly busy: number;
  /** When an application called, and how long it waited, in milliseconds. */
  readonly applicationMs: readonly { readonly atMs: number; readonly ms: number }[];
}

async function importInto(model: Model): Promise<Seen> {
  const clock = new VirtualClock();
  const random = seededRandom(11);
  const chance = () => random.next();
  const station = createStation(clock, model.sideBySide, (writes) =>
    model.serviceMs(chance, clock.monotonicMs(), writes),
  );
  const { writesPerCall = 1 } = model;
  const write =
    writesPerCall === 1
      ? () => station.call(1)
      : createBatches(station, writesPerCall, callsInFlight);
  const queue = new WriteQueue({
    clock,
    random,
    writesPerCall,
    failed: () => undefined,
    progressed: () => undefined,
  });
  for (let number = 0; number < model.writes; number += 1) {
    queue.put({
      key: String(number),
      contentKey: 'x',
      cluster: 'b',
      service: 's',
      instance: 'i',
      work: 'put',
      priority: model.priority ?? priorities.add,
      run: async () => {
        await sleep(clock, networkMs / 2);
        await write();
        await sleep(clock, networkMs / 2);
        return { ok: true, value: undefined };
      },
    });
  }
  const isDone = () => queue.waiting + queue.inFlight === 0;
  const applicationMs: { atMs: number; ms: number }[] = [];
  void (async () => {
    while (!isDone()) {
      const atMs = clock.monotonicMs();
      await station.call(1);
      applicationMs.push({ atMs, ms: clock.monotonicMs() - atMs });
      await sleep(clock, applicationEveryMs);
    }
  })();
  queue.setOpen(true);
  expect(await clock.runUntil(isDone, 600_000)).toBe(true);
  const elapsedMs = clock.monotonicMs();
  return {
    seconds: elapsedMs / 1_000,
    busy: station.workedMs / model.sideBySide / elapsedMs,
    applicationMs,
  };
}

function median(values: readonly number[]): number {
  return values.toSorted((left, right) => left - right)[values.length >> 1] ?? Number.NaN;
}

/** Log-normal around 1: most answers are quick, some are very slow. */
function uneven(chance: () => number, sigma: number): number {
  const normal = Math.sqrt(-2 * Math.log(1 - chance())) * Math.cos(2 * Math.PI * chance());
  return Math.exp(sigma * normal - sigma ** 2 / 2);
}

describe('WriteBudget', () => {
  it.each<readonly [string, Model, number]>([
    ['works on one call at a time', { sideBySide: 1, serviceMs: () => 1, writes: 10_000 }, 1],
    [
      'quickly works on two calls at a time',
      { sideBySide: 2, serviceMs: () => 0.4, writes: 20_000 },
      0.4,
    ],
    ['works on four calls at a time', { sideBySide: 4, serviceMs: () => 5, writes: 10_000 }, 5],
    [
      'is far away and works on many calls at a time',
      { sideBySide: 32, serviceMs: () => 20, writes: 20_000 },
      20,
    ],
    [
      'commits every 10 ms',
      { sideBySide: 64, serviceMs: (_chance, nowMs) => 13 - (nowMs % 10), writes: 40_000 },
      13,
    ],
    [
      'answers unevenly',
      { sideBySide: 4, serviceMs: (chance) => 5 * uneven(chance, 0.7), writes: 10_000 },
      5,
    ],
    [
      'sometimes pauses',
      { sideBySide: 4, serviceMs: (chance) => (chance() < 0.002 ? 100 : 2), writes: 10_000 },
      2,
    ],
  ])(
    'fills a registry that %s, without slowing down its applications too much',
    async (_how, model, own) => {
      const { busy, applicationMs } = await importInto(model);
      expect(busy).toBeGreaterThan(0.95);
      // Twice as long as without us, or a few milliseconds more, which nobody notices.
      const waited = median(applicationMs.map(({ ms }) => ms));
      expect(waited).toBeLessThanOrEqual(Math.max(2.2 * own, own + 3));
    },
  );

  it('does not take long to find out that a registry is only far away', async () => {
    const { seconds } = await importInto({ sideBySide: 64, serviceMs: () => 200, writes: 400 });
    // With 64 at a time from the beginning it would be 1.4 s.
    expect(seconds).toBeLessThan(2.5);
  });

  it('sends full calls to a registry that takes many writes in one call', async () => {
    const writesPerCall = 127;
    const callMs = (writes: number): number => 3 + 0.05 * writes;
    const { seconds, applicationMs } = await importInto({
      sideBySide: 1,
      writesPerCall,
      writes: 30_000,
      serviceMs: (_chance, _nowMs, writes) => callMs(writes),
    });
    // The calls of the application take a part of the time.
    const applicationSeconds = (applicationMs.length * callMs(1)) / 1_000;
    const bestSeconds = ((30_000 / writesPerCall) * callMs(writesPerCall)) / 1_000;
    expect(bestSeconds / (seconds - applicationSeconds)).toBeGreaterThan(0.95);
    // It waits for the calls that the driver has in flight, never for a longer queue.
    const waited = median(applicationMs.map(({ ms }) => ms));
    expect(waited).toBeLessThanOrEqual(callsInFlight * callMs(writesPerCall) + callMs(1));
  });

  it.each([
    { writesPerCall: 1, most: 64 },
    { writesPerCall: 64, most: 512 },
    { writesPerCall: 127, most: 508 },
  ])(
    'has at most $most writes in flight in calls of $writesPerCall, even if latency never grows',
    ({ writesPerCall, most }) => {
      const limiter = new ConcurrencyLimiter(writesPerCall);
      const limits = new Set<number>();
      for (let nowMs = 0; nowMs < 50_000; nowMs += 1) {
        limiter.succeeded(10, true, nowMs);
        limits.add(limiter.limit);
      }
      expect(Math.max(...limits)).toBe(most);
    },
  );

  it('backs off from a registry that becomes slow, and recovers with it', async () => {
    const slow = { fromMs: 3_000, toMs: 15_000 };
    const serviceMs = (_chance: () => number, nowMs: number): number =>
      nowMs >= slow.fromMs && nowMs < slow.toMs ? 40 : 2;
    const { busy, applicationMs } = await importInto({
      sideBySide: 8,
      serviceMs,
      writes: 40_000,
    });
    expect(busy).toBeGreaterThan(0.95);
    const waited = (fromMs: number, toMs: number): number =>
      median(applicationMs.filter(({ atMs }) => atMs >= fromMs && atMs < toMs).map(({ ms }) => ms));
    // Once the limiter has found the new latency.
    expect(waited(slow.fromMs + 4_000, slow.toMs)).toBeLessThanOrEqual(2.2 * 40);
    expect(waited(slow.toMs + 1_000, Number.POSITIVE_INFINITY)).toBeLessThanOrEqual(5);
  });

  it.each([
    ['a short queue', priorities.fill, 1_000],
    ['a long queue of dead copies', priorities.remove, 8_000],
  ])('does not slow down %s to learn', async (_what, priority, writes) => {
    const { applicationMs } = await importInto({
      sideBySide: 1,
      serviceMs: () => 1,
      writes,
      priority,
    });
    expect(median(applicationMs.map(({ ms }) => ms))).toBeGreaterThan(50);
  });

  it('speeds up only as far as a slow registry answers within a quarter of a second', async () => {
    const { applicationMs } = await importInto({
      sideBySide: 1,
      serviceMs: () => 10,
      writes: 1_000,
    });
    expect(median(applicationMs.map(({ ms }) => ms))).toBeLessThan(300);
  });

  it('does not speed up after a sign of overload', () => {
    const urgent = new UrgentLimit();
    for (let nowMs = 0; nowMs < 100; nowMs += 1) urgent.succeeded(1, nowMs);
    expect(urgent.raise(8, 100)).toBe(64);
    urgent.failed(100);
    expect(urgent.raise(8, 101)).toBe(8);
  });

  it('adapts to a cold registry while it warms up', async () => {
    const serviceMs = (_chance: () => number, nowMs: number): number =>
      1 + 19 * Math.exp(-nowMs / 1_000);
    const { busy, applicationMs } = await importInto({ sideBySide: 2, serviceMs, writes: 20_000 });
    expect(busy).toBeGreaterThan(0.95);
    const late = applicationMs.filter(({ atMs }) => atMs > 8_000).map(({ ms }) => ms);
    expect(median(late)).toBeLessThanOrEqual(5);
  });

  it('is not limited by the first few writes, which wait for each other', () => {
    // Writes that arrive during a commit wait for it, and are then committed together.
    const latencyMs = (calls: number): number => Math.max(calls <= 4 ? 3 : 6, calls / 5);
    const limiter = new ConcurrencyLimiter();
    const limits: number[] = [];
    let nowMs = 0;
    for (let each = 0; each < 20_000; each += 1) {
      const ms = latencyMs(limiter.limit);
      nowMs += ms / limiter.limit;
      limiter.succeeded(ms, true, nowMs);
      limits.push(limiter.limit);
    }
    expect(median(limits)).toBeGreaterThan(20);
  });

  it('keeps its limit if the machine is busy for a moment while it tries other numbers', () => {
    const limiter = new ConcurrencyLimiter();
    let minCalls = Infinity;
    let busyUntilMs = Infinity;
    for (let nowMs = 0; nowMs < 30_000;) {
      if (nowMs > 10_000 && limiter.limit < 64) busyUntilMs = Math.min(busyUntilMs, nowMs + 1_000);
      const isBusy = busyUntilMs !== Infinity && nowMs < busyUntilMs;
      const ms = isBusy ? limiter.limit : 4 * Math.sqrt(limiter.limit);
      nowMs += ms / limiter.limit;
      limiter.succeeded(ms, true, nowMs);
      if (nowMs > 10_000) minCalls = Math.min(minCalls, limiter.limit);
    }
    expect(busyUntilMs).toBeLessThan(20_000);
    expect(minCalls).toBeGreaterThanOrEqual(8);
  });

  it('allows some parallel writes before anything is known', () => {
    expect(new ConcurrencyLimiter().limit).toBe(8);
    // While one call is in flight, the next one is filled.
    expect(new ConcurrencyLimiter(127).limit).toBe(2 * 127);
  });

  it('halves after failures, once per latency, down to one call', () => {
    const limiter = new ConcurrencyLimiter();
    limiter.failed(10, 1_000);
    expect(limiter.limit).toBe(4);
    limiter.failed(10, 1_005);
    expect(limiter.limit).toBe(4);
    for (let each = 1; each < 10; each += 1) limiter.failed(10, 1_000 + each * 20);
    expect(limiter.limit).toBe(1);
  });

  it('learns nothing from writes while none was waiting', () => {
    const limiter = new ConcurrencyLimiter();
    for (let each = 0; each < 1_000; each += 1) limiter.succeeded(5, false, each * 10);
    expect(limiter.limit).toBe(8);
  });
});
