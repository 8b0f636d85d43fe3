import { expect, it } from 'vitest';
import { siteStates } from './site-state.ts';
import { nowMs, peerOf, stateOf } from './state.fixture.ts';

function measuredAgo(minutes: number) {
  const lag = {
    windowSeconds: 480,
    samples: 1,
    p50Ms: 570,
    lastSampleMs: nowMs - minutes * 60_000,
  };
  return siteStates(stateOf({ peers: [peerOf('a', { lag })] }))[0]?.inward;
}

it('gives a delay that is older than five minutes only with its time', () => {
  expect(measuredAgo(4)).toEqual({ flows: true, isPaused: false, delayMs: 570 });
  expect(measuredAgo(7)).toMatchObject({
    delayMs: undefined,
    lastDelay: { ms: 570, atMs: nowMs - 420_000 },
  });
});
