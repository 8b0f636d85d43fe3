import { expect, it } from 'vitest';
import type { ControlClient } from '../../../proto/control/client.ts';
import { MoveReport } from '../../../proto/gen/syncer/control/v1/move.ts';
import { peerOf, stateOf } from '../../../proto/status/state.fixture.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { Session } from '../session.ts';
import { waitForCopies } from './start.ts';

it.each([
  ['waiting-for-owners', 122_000, 'current'],
  ['suspicious-loss', Infinity, 'registry-away'],
  ['unreachable', 122_000, 'registry-away'],
])('at a new registry that is %s for %d ms, ends with %s', async (reason, forMs, endState) => {
  const clock = new VirtualClock();
  const side = (name: string, state: string) => ({ site: { name }, state, missingCopies: 0 });
  const call = async (method: string) => {
    if (method === 'getState') return stateOf({ peers: [peerOf('new', { originReason: reason })] });
    const state = clock.monotonicMs() < forMs ? 'registry-away' : 'current';
    return MoveReport.fromPartial({ from: side('old', 'current'), to: side('new', state) });
  };
  const io = { clock, interrupt: new AbortController().signal };
  const report = waitForCopies(
    { io, json: true } as unknown as Session,
    { call: call as ControlClient['call'] },
    { from: 'old', to: 'new', sinceMs: 0 },
  );
  await clock.advanceAsync(250_000);
  expect((await report)?.to?.state).toBe(endState);
});
