import { expect, it } from 'vitest';
import { ContinuityCheck } from './continuity-check.ts';
import type { ConsulInstance } from './wire.ts';

const servers = [{ registered: 'server@5' } as ConsulInstance];

it.each([
  [170, true],
  [110, false],
])('compares the index %i with the highest one, also of partial readings', (index, isSame) => {
  const data = new ContinuityCheck();
  data.compare(100, servers);
  data.saw(170);
  expect(data.compare(index, servers)).toBe(isSame);
});

it('does not take a restored snapshot for the same data, whatever is written afterwards', () => {
  const data = new ContinuityCheck();
  data.compare(100, servers);
  data.restored();
  expect([data.compare(200, servers), data.compare(200, servers)]).toEqual([false, true]);
});
