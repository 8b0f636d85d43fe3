import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FifoSet } from './fifo-set.ts';

describe('WaitingLine', () => {
  it('stays an ordered set, whatever leaves and returns', () => {
    const step = fc.record({
      what: fc.constantFrom('add', 'delete', 'take', 'look'),
      item: fc.integer({ min: 0, max: 9 }),
    });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 200 }), (steps) => {
        const line = new FifoSet<number>();
        const model = new Set<number>();
        for (const { what, item } of steps) {
          const [first] = model;
          if (what === 'add') {
            line.add(item);
            model.add(item);
          } else if (what === 'delete') {
            line.delete(item);
            model.delete(item);
          } else {
            expect(line.first).toBe(first);
            if (what === 'take' && first !== undefined) {
              line.delete(first);
              model.delete(first);
            }
          }
        }
      }),
    );
  });
});
