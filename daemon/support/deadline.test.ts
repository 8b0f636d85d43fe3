import { describe, expect, it } from 'vitest';
import { deadline, sharedDeadlines } from './deadline.ts';
import { VirtualClock } from './virtual-clock.fixture.ts';

describe('deadline', () => {
  it('ends after its time, with a TimeoutError', async () => {
    const clock = new VirtualClock();
    const { signal } = deadline(100, undefined, clock);
    await clock.advanceAsync(99);
    expect(signal.aborted).toBe(false);
    await clock.advanceAsync(1);
    expect(signal.reason).toMatchObject({
      name: 'TimeoutError',
      message: 'no answer within 100 ms',
    });
  });

  it('ends with its parent, for the same reason', () => {
    const parent = new AbortController();
    const { signal } = deadline(100, parent.signal, new VirtualClock());
    const reason = new Error('the syncer stops');
    parent.abort(reason);
    expect(signal.reason).toBe(reason);
    expect(deadline(100, parent.signal, new VirtualClock()).signal.reason).toBe(reason);
  });

  it('does not end after its release', async () => {
    const clock = new VirtualClock();
    const parent = new AbortController();
    const { signal, release } = deadline(100, parent.signal, clock);
    release();
    parent.abort();
    await clock.advanceAsync(1000);
    expect(signal.aborted).toBe(false);
  });

  it('leaves a parent of many calls without a warning', async () => {
    const warnings: Error[] = [];
    const note = (warning: Error): void => void warnings.push(warning);
    process.on('warning', note);
    const parent = new AbortController();
    const all = Array.from({ length: 100 }, () => deadline(100, parent.signal, new VirtualClock()));
    await new Promise((resolve) => setImmediate(resolve));
    for (const { release } of all) release();
    process.off('warning', note);
    expect(warnings).toEqual([]);
  });
});

describe('sharedDeadlines', () => {
  it('gives every call its limit, and at most a thirtieth more', async () => {
    const clock = new VirtualClock();
    const next = sharedDeadlines(3000, undefined, clock);
    const calls: { readonly begunMs: number; readonly signal: AbortSignal }[] = [];
    for (let each = 0; each < 60; each += 1) {
      calls.push({ begunMs: clock.monotonicMs(), signal: next().signal });
      await clock.advanceAsync(7);
    }
    for (const { begunMs, signal } of calls) {
      await clock.advanceAsync(begunMs + 2999 - clock.monotonicMs());
      expect(signal.aborted).toBe(false);
    }
    await clock.advanceAsync(101);
    expect(calls.every(({ signal }) => signal.aborted)).toBe(true);
  });

  it('spreads many calls at once over several signals', () => {
    const next = sharedDeadlines(3000, undefined, new VirtualClock());
    expect(new Set(Array.from({ length: 640 }, () => next().signal)).size).toBe(10);
  });

  it('releases the parent when the last call of a signal is done, not before', () => {
    const parent = new AbortController();
    const next = sharedDeadlines(3000, parent.signal, new VirtualClock());
    const [one, other] = [next(), next()];
    expect(other.signal).toBe(one.signal);
    one.release();
    const late = next();
    expect(late.signal).toBe(one.signal);
    other.release();
    late.release();
    parent.abort(new Error('the end'));
    expect(one.signal.aborted).toBe(false);
    expect(next().signal.aborted).toBe(true);
  });
});
