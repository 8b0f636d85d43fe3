import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { createAgeing } from './ageing.ts';

it.each([
  ['0.3.0', 0],
  ['0.4.0', 2],
])('deletes old history only from level 0.4.0: %s', (compatibility, deletions) => {
  const [clock, remove] = [new VirtualClock(1), vi.fn()];
  const forgetOld = createAgeing({
    clock,
    state: { peers: { all: new Map() }, rules: { source: { compatibility } } },
    plans: { forgetRejections: vi.fn() },
    log: { forgetOldRemovals: vi.fn() },
    decisions: { forgetOld: remove },
    store: { trimAudit: remove },
  } as never);
  clock.advance(3_600_000);
  forgetOld();
  expect(remove).toHaveBeenCalledTimes(deletions);
});
