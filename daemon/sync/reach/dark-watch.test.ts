import { expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { DarkWatch } from './dark-watch.ts';
import { Findings } from './findings.ts';

it('goes by silence alone only once all copies of the site have been planned', () => {
  const clock = new VirtualClock();
  let isComplete = false;
  const watch = new DarkWatch(clock, () => ({ list: [], isContested: true, isComplete }));
  const peer = {
    streamState: 'silent',
    silentForMs: 60_000,
    heardHere: false,
    listeningForMs: 60_000,
  } as const;
  const judge = () =>
    watch.judge(peer, { hasAnnouncedStop: false, isEdge: false }, new Findings(clock));
  expect(judge()).toBeUndefined();
  isComplete = true;
  expect(judge()).toBe('silent');
});
