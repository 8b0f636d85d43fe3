import { afterEach, expect, it, vi } from 'vitest';
import type { LogLine } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { defineRunes } from '../lib/runes.fixture.ts';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

it('shows no line twice after the connection was lost', async () => {
  vi.useFakeTimers();
  defineRunes();
  const { LogTail } = await import('./log-tail.svelte.ts');
  const line = (timeMs: number): LogLine => ({
    timeMs,
    level: 'info',
    part: '',
    message: `at ${timeMs}`,
    fields: '{}',
    dropped: 0,
  });
  /** What the daemon remembers. */
  let remembered = [1, 2, 3];
  const logs = (_: unknown, next: (item: LogLine) => void): (() => void) => {
    for (const timeMs of remembered) next(line(timeMs));
    return () => undefined;
  };
  const tail = new LogTail({ logs } as unknown as DaemonClient);
  const shown = (): readonly number[] => {
    vi.runAllTimers();
    return tail.lines.map((kept) => kept.line.timeMs);
  };
  const stop = tail.follow('info', '');
  expect(shown()).toEqual([1, 2, 3]);
  remembered = [2, 3, 4];
  tail.retry();
  expect(shown()).toEqual([1, 2, 3, 4]);
  // A daemon that has restarted remembers nothing of before.
  remembered = [5];
  tail.retry();
  expect(shown()).toEqual([1, 2, 3, 4, 5]);
  // So the page can tell how many are new since somebody has paused it.
  expect(tail.lines.map(({ id }) => id)).toEqual([1, 2, 3, 4, 5]);
  stop();
});
