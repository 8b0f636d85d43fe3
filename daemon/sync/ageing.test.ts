import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { createAgeing } from './ageing.ts';

it('deletes old history', () => {
  const [clock, remove] = [new VirtualClock(1), vi.fn()];
  const forgetOld = createAgeing({
    clock,
    state: { peers: { all: new Map() } },
    plans: { forgetRejections: vi.fn() },
    log: { forgetOldRemovals: vi.fn() },
    decisions: { forgetOld: remove },
    store: { trimAudit: remove },
  } as never);
  clock.advance(3_600_000);
  forgetOld();
  expect(remove).toHaveBeenCalledTimes(2);
});
