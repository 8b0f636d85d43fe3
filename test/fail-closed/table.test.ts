import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

it.each([
  ['rules', 'rules'],
  ['pool membership', 'membership'],
  ['invitations', 'invitations'],
  ['expulsions', 'expulsions'],
  ['tokens', 'tokens'],
  ['upgrade keys', 'upgrade-keys'],
  ['pauses', 'pauses'],
  ['held decisions', 'held'],
])('the table has a row for %s', (stored, file) => {
  const text = readFileSync(new URL(`${file}.test.ts`, import.meta.url), 'utf8');
  expect(text).toContain(`row('${stored}', {`);
});
