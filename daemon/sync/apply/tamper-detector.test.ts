import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { LocalCopy } from '../local/local-view.ts';
import { TamperDetector } from './tamper-detector.ts';
import { put, removed, restored } from './write-event.fixture.ts';

const instance = { serviceId: 'service', instanceId: 'copy' };
const copy = (hash: number): LocalCopy => ({ instance, hash }) as unknown as LocalCopy;

function setUp() {
  const clock = new VirtualClock();
  const tamperDetector = new TamperDetector(clock, () => 'orders');
  return { clock, tamperDetector };
}

describe('TamperDetector', () => {
  it('reports a copy after the third change by somebody else', async () => {
    const { clock, tamperDetector } = setUp();
    const sinceMs = clock.nowMs();
    for (let time = 1; time <= 4; time++) {
      tamperDetector.lost(copy(7));
      tamperDetector.onWrite(put(instance, 7));
      const told = { copies: 1, times: time, service: 'orders', sinceMs };
      expect(tamperDetector.figures()).toEqual(time < 3 ? undefined : told);
      await clock.advanceAsync(60_000);
    }
    await clock.advanceAsync(600_000);
    expect(tamperDetector.figures()).toBeUndefined();
  });

  it('ignores copies that are restored after the registry lost its data', () => {
    const { tamperDetector } = setUp();
    for (let time = 0; time < 9; time++) {
      tamperDetector.lost(copy(7));
      tamperDetector.onWrite(restored(instance));
    }
    expect(tamperDetector.figures()).toBeUndefined();
  });

  it('ignores our own changes and removals', () => {
    const { tamperDetector } = setUp();
    for (let time = 0; time < 9; time++) {
      // The registry shows our change before its answer has come.
      tamperDetector.lost(copy(time));
      tamperDetector.onWrite(put(instance, time + 1));
      tamperDetector.lost(copy(time + 1));
      tamperDetector.onWrite(removed(instance));
      tamperDetector.onWrite(put(instance, time + 1));
    }
    expect(tamperDetector.figures()).toBeUndefined();
  });
});
