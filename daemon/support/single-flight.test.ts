import { describe, expect, it } from 'vitest';
import { createSharedRead } from './single-flight.ts';

describe('a shared reading', () => {
  it('answers all who ask together with one reading, and who comes later with a new one', async () => {
    const begun: ((value: number) => void)[] = [];
    const ask = createSharedRead(() => new Promise<number>((resolve) => begun.push(resolve)));
    const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
    const first = [ask(), ask()];
    await turn();
    expect(begun).toHaveLength(1);
    // The first reading has begun before these asked: it says nothing of what happened since.
    const later = [ask(), ask()];
    await turn();
    expect(begun).toHaveLength(1);
    begun[0]?.(1);
    expect(await Promise.all(first)).toEqual([1, 1]);
    await turn();
    expect(begun).toHaveLength(2);
    begun[1]?.(2);
    expect(await Promise.all(later)).toEqual([2, 2]);
  });

  it('tells a failure to those who waited for that reading alone', async () => {
    let readings = 0;
    const ask = createSharedRead(() => {
      readings += 1;
      return readings === 1 ? Promise.reject(new Error('away')) : Promise.resolve(readings);
    });
    await expect(ask()).rejects.toThrow('away');
    expect(await ask()).toBe(2);
  });
});
