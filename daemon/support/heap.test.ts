import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { heapLimitBytes } from './heap.ts';

/** Keeps a million objects, in many steps like an import. Returns the largest capacity for new objects, in MB. */
async function youngMb(setUp: string): Promise<number> {
  const code = `
    import { getHeapSpaceStatistics } from 'node:v8';
    import { setImmediate } from 'node:timers/promises';
    import { keepHeapSmall } from '${new URL('heap.ts', import.meta.url).href}';
    ${setUp};
    const kept = [];
    let most = 0;
    while (kept.length < 1e6) {
      for (let count = 0; count < 1_000; count++) kept.push(JSON.parse('{"list":[1,2,3,4]}'));
      await setImmediate();
      const young = getHeapSpaceStatistics().find((space) => space.space_name === 'new_space');
      most = Math.max(most, young.space_size / 2 ** 20);
    }
    console.log(most);`;
  const flags = ['--no-warnings', '--max-semi-space-size=64', '--input-type=module', '--eval'];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [...flags, code]);
  // V8 complains there about flags that it no longer knows.
  expect(stderr).toBe('');
  // The capacity is a power of two. At times V8 adds a page or two of 256 KB to it, until the next collection.
  return 2 ** Math.round(Math.log2(Number(stdout)));
}

it('keeps the space for new objects small, which V8 would let grow', async () => {
  expect(await youngMb('')).toBeGreaterThan(32);
  expect(await youngMb('keepHeapSmall()')).toBeLessThanOrEqual(32);
});

it.each([
  ['', 4_288, 4_096],
  ['', 256, 192],
  ['--max-old-space-size=64', 256, 64],
  ['--max-old-space-size=64 --no-warnings --max_old_space_size=8000', 8_192, 8_000],
])('knows the limit of the heap with the flags “%s” and %i MB in all', (flags, allMb, limitMb) => {
  expect(heapLimitBytes(flags, allMb * 2 ** 20) / 2 ** 20).toBe(limitMb);
});
