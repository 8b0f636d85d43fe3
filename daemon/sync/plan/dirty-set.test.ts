import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { DirtySet } from './dirty-set.ts';
import type { Plans } from './plans.ts';
import type { SyncState } from './state.ts';

const plans = { keysAwaiting: () => [] } as unknown as Plans;

it('finds the services of a place without looking at all services again', () => {
  const keys = vi.fn(() => ['orders', 'stock']);
  const state = {
    desired: { keys, withAliases: (name: string) => [{ service: { name } }] },
    driver: { builtIn: { toolCopies: { placeOf: ({ name }: { name: string }) => name } } },
    moves: { noteChange: () => [] },
  };
  const dirty = new DirtySet(state as unknown as SyncState, plans, new VirtualClock());
  dirty.markPlaces(new Set(['orders']));
  dirty.mark('added');
  expect([...dirty.take()]).toEqual(['orders', 'added']);
  dirty.markPlaces(new Set(['added', 'other']));
  expect([...dirty.take()]).toEqual(['added']);
  expect(keys).toHaveBeenCalledOnce();
});

it('looks at the copies of a peer only once until a service is planned', () => {
  const keysWithCopiesOf = vi.fn(() => ['orders', 'stock']);
  const state = { view: { keysWithCopiesOf }, moves: { noteChange: () => [] } };
  const dirty = new DirtySet(state as unknown as SyncState, plans, new VirtualClock());
  dirty.markCopiesOf('b');
  dirty.markCopiesOf('b');
  expect(keysWithCopiesOf).toHaveBeenCalledOnce();
  const [first] = dirty.take();
  expect(first).toBe('orders');
  dirty.markCopiesOf('b');
  expect([...dirty.take()]).toEqual(['stock', 'orders']);
});
