import { expect, it } from 'vitest';
import { carriedEdits, missingRestrictions, withoutOwnNames } from './shared-rules.ts';

const key = 'rules.export';
const hide = { match: { service: 'pay' }, action: 'exclude' };
const limit = { match: { service: 'tax' }, action: 'include', to: ['far'] };
const rename = { match: {}, action: 'include', rename: { app: 'dubbo' } };

it.each([
  ['an added rule', [], [hide], [], [hide]],
  ['a removed rule', [hide], [], [hide, rename], [rename]],
  ['another order', [hide, limit], [limit, hide], [hide, limit], [limit, hide]],
  ['a restriction, before a rule that would hide it', [], [limit], [rename], [limit, rename]],
  ['a rule that includes, after a restriction', [], [rename], [hide], [hide, rename]],
  ['nothing that has come from there', [], [hide], [hide], undefined],
])('carries %s', (_, before, after, present, value) => {
  const change = { before: { [key]: before }, after: { [key]: after } };
  expect(carriedEdits(change, { [key]: present })).toEqual(value ? [{ key, value }] : []);
});

it('carries a limit, but not the keys of the move', () => {
  const after = { 'guard.count': 7, 'move.retired': 'new' };
  expect(carriedEdits({ before: {}, after }, {})).toEqual([{ key: 'guard.count', value: 7 }]);
});

it('keeps names for the new registry there, and misses only restrictions', () => {
  const values = { [key]: [rename, hide] };
  expect(withoutOwnNames(values, {})[key]).toEqual([hide]);
  expect(withoutOwnNames(values, values)[key]).toEqual([rename, hide]);
  expect(missingRestrictions(values, {})).toEqual(['rules.export[1] {"service":"pay"}']);
});
