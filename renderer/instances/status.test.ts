import { expect, it } from 'vitest';
import { statusTone, syncState } from './status.ts';

const up = { status: 'UP', state: 'in-sync', unreachable: undefined };

it('gives a tick only to an instance that is known to be usable', () => {
  expect(statusTone(up, true)).toBe('good');
  expect(statusTone(up, false)).toBe('unknown');
  expect(statusTone({ ...up, status: 'DOWN' }, true)).toBe('bad');
  const others = [
    ...['STARTING', 'TESTING', 'OUTOFSERVICE', 'NEW'].map((status) => ({ ...up, status })),
    ...['kept', 'held', 'pending', 'left-out'].map((state) => ({ ...up, state })),
    { ...up, unreachable: { key: 'reason', arguments: [] } },
  ];
  expect(others.map((row) => statusTone(row, true))).not.toContain('good');
});

it('does not call an instance left out that is registered twice during a move', () => {
  const stateOf = (key: string) =>
    syncState({ state: 'left-out', stateReason: { key, arguments: [] } });
  expect(['reason.registered-twice', 'reason.absent'].map(stateOf)).toEqual(['twice', 'left-out']);
});
