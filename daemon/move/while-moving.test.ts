import { expect, it, vi } from 'vitest';
import { Emitter } from '../../proto/system/emitter.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { whileMoving } from './while-moving.ts';

it('checks only while a move is known', async () => {
  const clock = new VirtualClock();
  const changes = new Emitter();
  const knowsMove = vi.fn(() => false);
  const check = vi.fn();
  whileMoving({ knowsMove, onChange: changes.on }, clock, check);
  await clock.advanceAsync(60_000);
  expect(check).not.toHaveBeenCalled();
  knowsMove.mockReturnValue(true);
  changes.emit();
  await clock.advanceAsync(11_000);
  expect(check).toHaveBeenCalledTimes(2);
  knowsMove.mockReturnValue(false);
  await clock.advanceAsync(60_000);
  expect(check).toHaveBeenCalledTimes(3);
});
