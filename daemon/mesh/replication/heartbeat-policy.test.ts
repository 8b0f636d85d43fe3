import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { HeartbeatPolicy } from './heartbeat-policy.ts';
import { defaultLimits } from './limits.ts';

it('repeats on one timer once the pool is large, and on none after the last stream', async () => {
  const clock = new VirtualClock();
  let size = 2;
  const streams = (): number => size;
  const run = vi.fn();
  const repeat = () =>
    new HeartbeatPolicy('transport', defaultLimits, streams).repeat(clock, () => void run());
  const after = vi.spyOn(clock, 'after');
  const in20s = async () => {
    await clock.advanceAsync(4_000);
    vi.clearAllMocks();
    await clock.advanceAsync(20_000);
    return { runs: run.mock.calls.length, timers: after.mock.calls.length };
  };
  const [first, second] = [repeat(), repeat()];
  expect(await in20s()).toEqual({ runs: 40, timers: 40 });
  size = 200;
  expect(await in20s()).toEqual({ runs: 20, timers: 10 });
  first.cancel();
  expect(await in20s()).toEqual({ runs: 10, timers: 10 });
  second.cancel();
  expect(await in20s()).toEqual({ runs: 0, timers: 0 });
  repeat();
  expect(await in20s()).toEqual({ runs: 10, timers: 10 });
});
