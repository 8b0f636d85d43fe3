import { expect, it } from 'vitest';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { InputErrorLog } from './input-errors.ts';

it('reports the first at once, the size of a flood when it is over, and then one sum a minute', () => {
  const clock = new VirtualClock();
  const counts: number[] = [];
  const log = new InputErrorLog(clock, ({ count }) => counts.push(count));
  const flood = (count: number): void => {
    for (let sent = 0; sent < count; sent += 1) log.note('flood', '10.0.0.9', 'too much');
  };
  flood(1_000);
  expect(counts).toEqual([1]);
  clock.advance(2_000);
  expect(counts).toEqual([1, 999]);
  flood(500);
  clock.advance(30_000);
  expect(counts).toEqual([1, 999]);
  clock.advance(30_000);
  expect(counts).toEqual([1, 999, 500]);
  clock.advance(60_000);
  flood(1);
  expect(counts).toEqual([1, 999, 500, 1]);
});
