import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeFilters, passesFilters, QueryFilterError } from './query-filter.ts';

const asked = { name: 'a', tags: { role: 'web-1' } };
const passes = (nodes?: string[], tags?: Record<string, string>): boolean =>
  passesFilters(encodeFilters(nodes, tags), asked);

describe('filters of a query', () => {
  it('select by name and by tag together, with unanchored expressions', () => {
    expect(passes()).toBe(true);
    expect(passes(['a', 'b'])).toBe(true);
    expect(passes(['b'])).toBe(false);
    expect(passes(undefined, { role: 'eb-' })).toBe(true);
    expect(passes(undefined, { role: '^eb' })).toBe(false);
    expect(passes(['a'], { role: 'web', other: '.' })).toBe(false);
    expect(passes(undefined, { other: '^$' })).toBe(true);
  });

  it('reject an invalid expression and name its tag', () => {
    expect(() => encodeFilters(undefined, { role: '(' })).toThrow(QueryFilterError);
    expect(() => encodeFilters(undefined, { role: '(' })).toThrow(/"role"/);
  });

  it('take linear time for an expression that would hang a backtracking engine', () => {
    const evil = { name: 'a', tags: { role: `${'a'.repeat(400)}!` } };
    const filters = encodeFilters(undefined, { role: '^(a+)+$' });
    // With backtracking, this takes 2 ** 400 steps and never returns.
    expect(passesFilters(filters, evil)).toBe(false);
  });

  it('match no member if they are unreadable', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (filter) => {
        expect(typeof passesFilters([filter], asked)).toBe('boolean');
      }),
    );
    expect(passesFilters([Uint8Array.of(9)], asked)).toBe(false);
  });
});
