import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { heapLimitBytes } from './heap.ts';

it('sets only flags that V8 knows', async () => {
  const code = `(await import('${new URL('heap.ts', import.meta.url).href}')).keepHeapSmall()`;
  const flags = ['--no-warnings', '--input-type=module', '--eval'];
  const { stderr } = await promisify(execFile)(process.execPath, [...flags, code]);
  expect(stderr).toBe('');
});

it.each([
  ['', 4_288, 4_096],
  ['', 256, 192],
  ['--max-old-space-size=64', 256, 64],
  ['--max-old-space-size=64 --no-warnings --max_old_space_size=8000', 8_192, 8_000],
])('knows the limit of the heap with the flags “%s” and %i MB in all', (flags, allMb, limitMb) => {
  expect(heapLimitBytes(flags, allMb * 2 ** 20) / 2 ** 20).toBe(limitMb);
});
