import { expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { DetectionLag } from './detection-lag.ts';

it('estimates when a change was registered from how long our own writes take to appear', () => {
  const clock = new VirtualClock();
  const detectionLag = new DetectionLag(clock);
  for (const lagMs of [540, 510]) detectionLag.add(lagMs);
  expect(detectionLag.since(10_000)).toBeUndefined();
  detectionLag.add(620);
  expect(detectionLag.since(10_000)).toEqual({ fromMs: 9_380, toMs: 9_490 });
  for (let count = 0; count < 64; count++) detectionLag.add(count === 32 ? 5_000 : 100 + count);
  expect(detectionLag.since(10_000)).toEqual({ fromMs: 9_839, toMs: 9_897 });
  clock.advance(3_600_001);
  expect(detectionLag.since(10_000)).toBeUndefined();
});
