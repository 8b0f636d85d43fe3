// For tests of an exporter that has been running for long.

import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { StartGap } from './start-gap.ts';

export function endedGap(): StartGap {
  const gap = new StartGap(new VirtualClock(), 0, () => false);
  gap.end();
  return gap;
}
