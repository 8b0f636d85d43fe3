import { expect, it } from 'vitest';
import { RequestScheduler } from './scheduler.ts';

/** A scheduler whose clock moves only by work and by waiting. */
function setUp() {
  let nowMs = 0;
  const timers: { atMs: number; run: () => void }[] = [];
  const scheduler = new RequestScheduler({
    monotonicMs: () => nowMs,
    after(delayMs, run) {
      timers.push({ atMs: nowMs + delayMs, run });
      return { cancel: () => undefined };
    },
  });
  const started: [string, number][] = [];
  const ask = (caller: string, costMs: number, signal = new AbortController().signal) =>
    scheduler.run(caller, signal, () => {
      started.push([caller, nowMs]);
      nowMs += costMs;
    });
  const drain = (): void => {
    for (let timer = timers.shift(); timer !== undefined; timer = timers.shift()) {
      nowMs = Math.max(nowMs, timer.atMs);
      timer.run();
    }
  };
  return { ask, drain, started };
}

it('answers the requests of a page without waiting', () => {
  const { ask, started } = setUp();
  for (let count = 0; count < 10; count += 1) void ask('ann', 10);
  expect(started.at(-1)).toEqual(['ann', 90]);
});

it('leaves half of the time to the synchronisation, however many requests wait', () => {
  const { ask, drain, started } = setUp();
  for (let count = 0; count <= 100; count += 1) void ask('ann', 300);
  drain();
  expect(started.at(-1)).toEqual(['ann', 100 * 600 - 200]);
});

it("does not let one caller's requests hold up another's", () => {
  const { ask, drain, started } = setUp();
  for (let count = 0; count < 100; count += 1) void ask('ann', 300);
  void ask('bo', 1);
  drain();
  expect(started.findIndex(([caller]) => caller === 'bo')).toBe(2);
});

it('skips a request that was cancelled while it waited', async () => {
  const { ask, drain, started } = setUp();
  const cancel = new AbortController();
  void ask('ann', 300);
  const cancelled = ask('bo', 300, cancel.signal);
  cancel.abort();
  drain();
  await expect(cancelled).rejects.toThrow(/aborted/);
  expect(started).toHaveLength(1);
});
