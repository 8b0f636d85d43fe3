import { expect, it, onTestFinished } from 'vitest';
import type { Clock } from '../../../support/clock.ts';
import { silentLogger } from '../../../support/logger.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { watchAddress } from './address-watcher.ts';

it('rejoins after a sleep that only the wall clock shows, until a member answers', async () => {
  const virtual = new VirtualClock();
  let sleptMs = 0;
  const clock: Clock = {
    nowMs: () => virtual.nowMs() + sleptMs,
    monotonicMs: () => virtual.monotonicMs(),
    after: (delayMs, run) => virtual.after(delayMs, run),
  };
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  let attempts = 0;
  void watchAddress(
    { bind: { host: '127.0.0.1', port: 0 } },
    {
      advertised: () => '127.0.0.1',
      advertise: async () => undefined,
      // The network needs a while after the machine wakes.
      rejoin: async () => (attempts += 1) === 3,
    },
    { clock, logger: silentLogger, signal: stop.signal },
  );
  await virtual.advanceAsync(60_000);
  expect(attempts).toBe(0);
  sleptMs = 3_600_000;
  await virtual.advanceAsync(60_000);
  expect(attempts).toBe(3);
});
