import { expect, it } from 'vitest';
import { itemChanges, withoutChanges } from './list-changes.ts';

/** A capital letter is the same rule with another action. */
const list = (letters: string) =>
  Array.from(letters, (letter) => ({
    match: { service: letter.toLowerCase() },
    to: [letter.toLowerCase()],
    action: letter === letter.toLowerCase() ? 'include' : 'exclude',
  }));

it('restores exactly the list before, if nothing came between', () => {
  const lists = ['', 'a', 'abc', 'cba', 'bca', 'aBc', 'Cab', 'dAeb', 'abcde', 'eDcBa', 'aA'].map(
    list,
  );
  for (const before of lists) {
    for (const after of lists)
      expect(withoutChanges(after, itemChanges(before, after))).toEqual(before);
  }
});

it.each([
  ['ab', 'axb', 'yaxbz', 'yabz'],
  ['axb', 'ab', 'yab', 'yaxb'],
  ['axb', 'ab', 'ac', 'axc'],
  ['ab', 'Ab', 'yAzb', 'yazb'],
  ['axb', 'ab', 'axb', 'axb'],
  ['ab', 'axb', 'aXb', undefined],
])('takes %s → %s back in %s, which gives %s', (before, after, present, expected) => {
  const changes = itemChanges(list(before), list(after));
  expect(withoutChanges(list(present), changes)).toEqual(expected && list(expected));
});
