import { getEventListeners } from 'node:events';
import { expect, it, vi } from 'vitest';
import { onAbort } from './on-abort.ts';

it('reacts to an abort, unless it was released before', () => {
  const controller = new AbortController();
  const [kept, released] = [vi.fn(), vi.fn()];
  onAbort(controller.signal, kept);
  onAbort(controller.signal, released)();
  expect(getEventListeners(controller.signal, 'abort')).toHaveLength(1);
  controller.abort();
  expect([kept.mock.calls, released.mock.calls]).toEqual([[[]], []]);
});
