import { expect, it } from 'vitest';
import { mergeHistory } from '../../move/merge-history.ts';
import { openLocalValues } from '../../store/leader-values.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { PortTable, type PortEntry } from './port-table.ts';

const stateOf = (entries: Record<number, PortEntry | 'damaged'>) =>
  new Map(
    Object.entries(entries).map(([port, entry]) => [`call-ports/${port}`, JSON.stringify(entry)]),
  );

async function open(state: ReadonlyMap<string, string>) {
  const clock = new VirtualClock(Date.UTC(2026, 0, 1));
  const values = await openLocalValues('call-ports', {
    loadState: async () => state,
    putState: () => undefined,
    deleteState: () => undefined,
    flush: async () => undefined,
  });
  return { clock, values, table: new PortTable(values, { from: 1, to: 5 }, clock) };
}

it('rests the ports of the old site after a move, and those that are unreadable', async () => {
  const old = stateOf({ 1: { owner: 'pay', freedMs: 1 }, 2: { owner: 'orders' } });
  const own = stateOf({ 1: { owner: 'orders' }, 3: 'damaged' });
  const { table, clock } = await open(mergeHistory(old, own, { from: 'a', to: 'b', startMs: 0 }));
  table.freeAllBut(new Set([1]));
  expect([table.portOf('orders'), table.free()]).toEqual([1, [4, 5]]);
  clock.advance(3_600_000);
  expect(table.free()).toEqual([4, 5, 2, 3]);
});

it('believes the registry more than a restored table', async () => {
  const { table, clock } = await open(
    stateOf({ 1: { owner: 'orders' }, 2: { owner: 'pay' }, 3: { owner: 'cart', freedMs: 1 } }),
  );
  expect(table.adopt([{ local: 1, owner: 'pay' }])).toBe(true);
  table.restUnknown(clock.nowMs());
  expect([table.portOf('pay'), table.portOf('orders'), table.free()]).toEqual([1, 0, [5]]);
});

it('keeps a port with its owner if an old copy with that port comes back', async () => {
  const { table } = await open(stateOf({ 1: { owner: 'pay' } }));
  expect(table.adopt(['orders', 'pay'].map((owner) => ({ local: 1, owner })))).toBe(false);
  expect(table.portOf('pay')).toBe(1);
});

it('gives up a port outside the range, and leaves nothing behind when all have rested', async () => {
  const { table, clock, values } = await open(stateOf({ 9: { owner: 'pay' } }));
  table.giveUp(() => false);
  expect(table.portOf('pay')).toBe(0);
  table.freeAllBut(new Set());
  clock.advance(3_600_000);
  table.clearIfRested();
  expect(values.all.size).toBe(0);
});

it.each([-365, 365])('rests a port for an hour if the clock is set by %i days', async (days) => {
  const { table, clock } = await open(stateOf({ 1: { owner: 'pay' } }));
  table.freeAllBut(new Set());
  clock.jumpWallClock(days * 86_400_000);
  table.disconnect(1);
  clock.advance(3_599_000);
  expect(table.free()).not.toContain(1);
  clock.advance(1_000);
  expect(table.free()).toContain(1);
});
