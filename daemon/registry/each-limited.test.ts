import { describe, expect, it } from 'vitest';
import { eachLimited, untilError } from './each-limited.ts';
import { badAnswer } from './result.ts';

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe('each limited', () => {
  it('processes every item, never more than the limit at a time', async () => {
    let running = 0;
    let most = 0;
    const seen: number[] = [];
    await eachLimited([1, 2, 3, 4, 5, 6, 7], 3, async (item) => {
      running += 1;
      most = Math.max(most, running);
      await turn();
      running -= 1;
      seen.push(item);
    });
    expect(seen.sort()).toEqual([1, 2, 3, 4, 5, 6, 7]);
    expect(most).toBe(3);
  });

  it('starts no more calls after an error, and returns it', async () => {
    const seen: number[] = [];
    const error = badAnswer('two');
    const work = async (item: number) => {
      seen.push(item);
      await turn();
      // The answer of the third is later, and all is well there.
      if (item === 3) await turn();
      return item === 2 ? error : undefined;
    };
    expect(await untilError([1, 2, 3, 4, 5, 6], 3, work)).toBe(error);
    expect(seen).toEqual([1, 2, 3, 4]);
    expect(await untilError([1, 3], 2, work)).toBeUndefined();
  });
});
