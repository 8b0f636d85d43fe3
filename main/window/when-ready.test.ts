import { EventEmitter } from 'node:events';
import { afterEach, expect, it, vi } from 'vitest';
import { whenReady } from './when-ready.ts';

afterEach(() => vi.useRealTimers());

it.each([
  ['ready-to-show', 1, 1],
  ['nothing', 0, 1],
  ['close', 0, 0],
  ['closed', 0, 0],
])('after %s, shows a window %i times at once, and %i times in all', (event, atOnce, inAll) => {
  vi.useFakeTimers();
  const [window, show] = [new EventEmitter(), vi.fn()];
  whenReady(window, show);
  window.emit(event);
  expect(show).toHaveBeenCalledTimes(atOnce);
  vi.runAllTimers();
  expect(show).toHaveBeenCalledTimes(inAll);
  window.emit('ready-to-show');
  expect(show).toHaveBeenCalledTimes(inAll);
});
