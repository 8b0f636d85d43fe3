import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { instanceRow } from './samples.fixture.ts';
import { finish } from '../../support/steps.ts';
import {
  findInstance,
  listInstances as listInSteps,
  type InstanceListRequest,
} from './instance-list.ts';
import { takePage as takeInSteps } from './page.ts';

const takePage = (...given: Parameters<typeof takeInSteps<number>>) =>
  finish(takeInSteps(...given));
const listInstances = (...given: Parameters<typeof listInSteps>) => finish(listInSteps(...given));

describe('takePage', () => {
  const ascending = (a: number, b: number): number => a - b;

  it('returns the same as sorting and slicing', () => {
    fc.assert(
      fc.property(fc.array(fc.integer()), fc.nat(60), fc.nat(60), (values, offset, limit) => {
        const unique = [...new Set(values)];
        const expected = unique.toSorted(ascending).slice(offset, offset + limit);
        const taken = takePage(unique, ascending, { offset, limit });
        expect(taken).toEqual({ rows: expected, total: unique.length });
      }),
    );
  });

  it('does so deep in an unsorted list', () => {
    const sorted = Array.from({ length: 20_000 }, (_, index) => index);
    const mixed = sorted.map((value) => (value * 7_919) % 20_000);
    for (const rows of [sorted, sorted.toReversed(), mixed]) {
      for (const offset of [0, 3_000, 4_090, 12_345, 19_995, 30_000]) {
        const expected = sorted.slice(offset, offset + 20);
        expect(takePage(rows, ascending, { offset, limit: 20 }).rows).toEqual(expected);
      }
    }
  });

  it('compares each row a few times, and lets other work run, also if the list is a sorted one that wraps around', () => {
    const rows = Array.from({ length: 20_000 }, (_, index) => (index + 7_000) % 20_000);
    let comparisons = 0;
    const counting = (a: number, b: number): number => (comparisons++, a - b);
    const steps = [...takeInSteps(rows, counting, { offset: 10_000, limit: 20 })];
    expect(comparisons).toBeLessThan(20 * rows.length);
    expect(steps.length).toBeGreaterThan(comparisons / 1_000);
  });
});

describe('the list of 150,000 instances', () => {
  const all = Array.from({ length: 150_000 }, (_, index) => instanceRow(index));
  const engine = {
    instances: ({ cluster, state }: { cluster?: string; state?: string }) =>
      all.filter(
        (row) =>
          (cluster === undefined || row.originCluster === cluster) &&
          (state === undefined || row.state === state),
      ),
  };
  const request = (more: Partial<InstanceListRequest>): InstanceListRequest => ({
    text: '',
    cluster: '',
    state: '',
    page: undefined,
    ...more,
  });

  it('is filtered and counted, in the order of services and ids', () => {
    const { rows, total } = listInstances(engine, request({ cluster: 'beijing', state: 'native' }));
    expect(total).toBe(50_000);
    expect(rows).toHaveLength(200);
    expect(rows.every((row) => row.key.name === 'svc-000')).toBe(false);
    const ids = rows.map((row) => `${row.key.name} ${row.instance.instanceId}`);
    expect(ids).toEqual([...ids].sort());
    expect(ids[0]).toBe('svc-000 i-000000');
  });

  it('returns a deep page, in descending order', () => {
    const page = { offset: 100_000, limit: 3, sortBy: 'since', descending: true };
    const { rows, total } = listInstances(engine, request({ page }));
    expect(total).toBe(150_000);
    expect(rows.map((row) => row.instance.instanceId)).toEqual([
      'i-049999',
      'i-049998',
      'i-049997',
    ]);
  });

  it('is filtered by status, and counts what is not UP', () => {
    const rows = (['UP', 'UP', 'DOWN', 'STARTING'] as const).map((status, at) => {
      const row = instanceRow(at);
      return { ...row, instance: { ...row.instance, status } };
    });
    const counts = (status: string): readonly number[] => {
      const { total, notUp } = listInstances({ instances: () => rows }, request({ status }));
      return [total, notUp];
    };
    expect(['', 'UP', 'down', 'not-up'].map(counts)).toEqual([
      [4, 2],
      [2, 0],
      [1, 1],
      [2, 2],
    ]);
    expect(() => counts('ill')).toThrow(/ill.*DOWN/);
  });

  it('finds as OUTOFSERVICE the copies that the syncer has made DOWN', () => {
    const kinds = [
      { state: 'quarantined' },
      { state: 'held', isTakenOut: true },
      { state: 'in-sync' },
    ] as const;
    const rows = kinds.map((kind, at) => {
      const row = instanceRow(at);
      return { ...row, ...kind, instance: { ...row.instance, status: 'DOWN' as const } };
    });
    const count = (status: string) =>
      listInstances({ instances: () => rows }, request({ status })).total;
    expect(['OUTOFSERVICE', 'DOWN'].map(count)).toEqual([2, 3]);
  });

  it('names an unknown column, state or limit in the error', () => {
    const page = { offset: 0, limit: 0, sortBy: 'colour', descending: false };
    expect(() => listInstances(engine, request({ page }))).toThrow(/colour/);
    expect(() => listInstances(engine, request({ state: 'lost' }))).toThrow(/lost.*native/);
    const large = { ...page, sortBy: '', limit: 10_001 };
    expect(() => listInstances(engine, request({ page: large }))).toThrow(/10001/);
  });

  it('finds an instance by either id, and reports a missing one', () => {
    expect(findInstance(engine, 'o-149999', '').instance.instanceId).toBe('i-149999');
    expect(findInstance(engine, 'i-000001', 's-001').originInstanceId).toBe('o-1');
    expect(() => findInstance(engine, 'i-000001', 's-002')).toThrow(/i-000001/);
  });
});
