import { expect, it } from 'vitest';
import { daemonNodeFlags } from './node-flags.ts';

it.each([
  ['', 16, ['--max-semi-space-size=8']],
  ['--max-old-space-size=512', 1, ['--max-semi-space-size=8']],
  ['--max_semi_space_size=32', 16, []],
  ['', 0.5, []],
])('adds to “%s” on a machine with %d GB: %j', (present, gigabytes, flags) => {
  expect(daemonNodeFlags(present, gigabytes * 2 ** 30)).toEqual(flags);
});
