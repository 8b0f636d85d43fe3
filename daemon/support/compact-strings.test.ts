import { expect, it } from 'vitest';
import { ownText, packBytes, sharedText, unpackBytes } from './compact-strings.ts';

it('gives back every byte, also those of a part of a larger buffer', () => {
  const all = Uint8Array.from({ length: 300 }, (_, index) => index);
  expect([...unpackBytes(packBytes(all.subarray(20, 290)))]).toEqual([...all.subarray(20, 290)]);
  expect(unpackBytes(packBytes(new Uint8Array(0)))).toHaveLength(0);
});

it('changes no text, however many there are', () => {
  for (const text of ['', '南区', 'n'.repeat(100), ...Array.from({ length: 10_100 }, String)]) {
    expect(sharedText(text)).toBe(text);
  }
  expect(ownText('a 服务 of /南区/'.slice(2))).toBe('服务 of /南区/');
});
