import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { Contests } from './tamper-detector.ts';
import type { LocalCopy } from '../local/local-view.ts';

const instance = { serviceId: 'service', instanceId: 'copy' };
const copy = (hash: number): LocalCopy => ({ instance, hash }) as unknown as LocalCopy;

function setUp() {
  const clock = new VirtualClock();
  const contests = new Contests(clock, () => 'orders');
  return { clock, contests };
}

describe('Contests', () => {
  it('report a contested copy after the third time', async () => {
    const { clock, contests } = setUp();
    const sinceMs = clock.nowMs();
    for (let time = 1; time <= 4; time++) {
      contests.lost(copy(7));
      contests.written(instance, 7);
      const told = { copies: 1, times: time, service: 'orders', sinceMs };
      expect(contests.figures()).toEqual(time < 3 ? undefined : told);
      await clock.advanceAsync(60_000);
    }
    await clock.advanceAsync(600_000);
    expect(contests.figures()).toBeUndefined();
  });

  it('ignore our own changes and removals', () => {
    const { contests } = setUp();
    for (let time = 0; time < 9; time++) {
      // The registry shows our change before its answer has come.
      contests.lost(copy(time));
      contests.written(instance, time + 1);
      contests.lost(copy(time + 1));
      contests.removed(instance);
      contests.written(instance, time + 1);
    }
    expect(contests.figures()).toBeUndefined();
  });
});
