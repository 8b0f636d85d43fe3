import { expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { Liveness } from './tcp-probe.ts';
import { watchLiveness } from './liveness.ts';

it('reports a leader that does not answer, each time, and no other replica', async () => {
  const clock = new VirtualClock();
  const told: string[] = [];
  const results = new Map<string, Liveness>([
    ['one', 'answers'],
    ['two', 'answers'],
  ]);
  let leader: string | undefined = 'one';
  const stop = new AbortController();
  const watch = watchLiveness(
    {
      leader: () => leader,
      probe: (node) => Promise.resolve(results.get(node) ?? 'silent'),
      lost: (node) => void told.push(node),
      clock,
    },
    stop.signal,
  );
  await clock.advanceAsync(1_000);
  leader = 'two';
  await clock.advanceAsync(1_000);
  expect(told).toEqual([]);
  results.set('two', 'silent');
  await clock.advanceAsync(1_000);
  expect(told.length).toBeGreaterThanOrEqual(2);
  expect(watch.of('two')).toBe('silent');
  expect(watch.of('one')).toBeUndefined();
  results.set('two', 'dead');
  told.length = 0;
  await clock.advanceAsync(500);
  expect(told).toContain('two');
  results.set('two', 'answers');
  await clock.advanceAsync(500);
  expect(watch.of('two')).toBe('answers');
  stop.abort();
});
