import { getEventListeners } from 'node:events';
import { expect, it, vi } from 'vitest';
import { onAbort, untilAborted } from './abort.ts';

it('reacts to an abort, unless it was released before', () => {
  const controller = new AbortController();
  const [kept, released] = [vi.fn(), vi.fn()];
  onAbort(controller.signal, kept);
  onAbort(controller.signal, released)();
  expect(getEventListeners(controller.signal, 'abort')).toHaveLength(1);
  controller.abort();
  expect([kept.mock.calls, released.mock.calls]).toEqual([[[]], []]);
});

it('settles like the work, and leaves no listener', async () => {
  const { signal } = new AbortController();
  expect(await untilAborted(Promise.resolve(7), signal)).toBe(7);
  await expect(untilAborted(Promise.reject(new Error('failed')), signal)).rejects.toThrow('failed');
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

it('stops waiting at an abort, also an earlier one', async () => {
  const controller = new AbortController();
  const waiting = untilAborted(Promise.withResolvers().promise, controller.signal);
  controller.abort(new Error('stopped'));
  await expect(waiting).rejects.toThrow('stopped');
  await expect(untilAborted(Promise.resolve(7), controller.signal)).rejects.toThrow('stopped');
});
