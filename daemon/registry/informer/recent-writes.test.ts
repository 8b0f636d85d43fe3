import { expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { RecentWrites } from './recent-writes.ts';

function setUp(maxAgeMs?: number) {
  const clock = new VirtualClock();
  const writes = new RecentWrites<string>(clock, maxAgeMs);
  const keysIn = (group: string): string[] => [...writes.inGroup(group).keys()];
  return { clock, writes, keysIn };
}

it('keeps the last write of a key, and tells a deletion from no write', () => {
  const { clock, writes } = setUp();
  writes.recordPut('orders', 'a', 'first');
  writes.recordPut('orders', 'a', 'second');
  writes.recordDelete('orders', 'b');
  const atMs = clock.monotonicMs();
  expect(writes.get('orders', 'a')).toEqual({ value: 'second', atMs });
  expect(writes.get('orders', 'b')).toEqual({ value: undefined, atMs });
  expect(writes.get('orders', 'c')).toBeUndefined();
  expect(writes.get('billing', 'a')).toBeUndefined();
});

it('forgets a write that a reading shows, and its group with the last one', () => {
  const { writes, keysIn } = setUp();
  writes.recordPut('orders', 'a', '');
  writes.recordPut('orders', 'b', '');
  writes.confirm('orders', 'a');
  expect(keysIn('orders')).toEqual(['b']);
  writes.confirm('orders', 'b');
  expect([...writes.groups()]).toEqual([]);
});

it('keeps the writes that a reading of their group may be too old for', () => {
  const { clock, writes, keysIn } = setUp();
  writes.recordPut('orders', 'rewritten', '');
  writes.recordPut('orders', 'before', '');
  writes.recordPut('billing', 'before', '');
  clock.advance(1);
  const readBeganMs = clock.monotonicMs();
  writes.recordDelete('orders', 'same instant');
  clock.advance(1);
  writes.recordPut('orders', 'rewritten', '');
  writes.confirmBefore('orders', readBeganMs);
  expect(keysIn('orders')).toEqual(['same instant', 'rewritten']);
  expect(keysIn('billing')).toEqual(['before']);
});

it('forgets each write at its maximum age', () => {
  const { clock, writes, keysIn } = setUp(5_000);
  writes.recordPut('orders', 'a', '');
  clock.advance(4_999);
  writes.recordPut('orders', 'b', '');
  expect(writes.get('orders', 'a')).toBeDefined();
  clock.advance(1);
  expect(writes.get('orders', 'a')).toBeUndefined();
  expect(keysIn('orders')).toEqual(['b']);
});

it('frees expired groups that nobody asks for', () => {
  const { clock, writes } = setUp(5_000);
  writes.recordPut('orders', 'a', '');
  clock.advance(5_000);
  writes.recordPut('billing', 'a', '');
  expect([...writes.groups()]).toEqual(['billing']);
});
