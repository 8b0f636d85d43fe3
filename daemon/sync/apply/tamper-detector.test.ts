import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { TamperDetector } from './tamper-detector.ts';
import type { LocalCopy } from '../local/local-view.ts';

const instance = { serviceId: 'service', instanceId: 'copy' };
const copy = (hash: number): LocalCopy => ({ instance, hash }) as unknown as LocalCopy;

function setUp() {
  const clock = new VirtualClock();
  const tamperDetector = new TamperDetector(clock, () => 'orders');
  return { clock, tamperDetector };
}

describe('Contests', () => {
  it('report a contested copy after the third time', async () => {
    const { clock, tamperDetector } = setUp();
    const sinceMs = clock.nowMs();
    for (let time = 1; time <= 4; time++) {
      tamperDetector.lost(copy(7));
      tamperDetector.written(instance, 7);
      const told = { copies: 1, times: time, service: 'orders', sinceMs };
      expect(tamperDetector.figures()).toEqual(time < 3 ? undefined : told);
      await clock.advanceAsync(60_000);
    }
    await clock.advanceAsync(600_000);
    expect(tamperDetector.figures()).toBeUndefined();
  });

  it('ignore our own changes and removals', () => {
    const { tamperDetector } = setUp();
    for (let time = 0; time < 9; time++) {
      // The registry shows our change before its answer has come.
      tamperDetector.lost(copy(time));
      tamperDetector.written(instance, time + 1);
      tamperDetector.lost(copy(time + 1));
      tamperDetector.removed(instance);
      tamperDetector.written(instance, time + 1);
    }
    expect(tamperDetector.figures()).toBeUndefined();
  });
});
