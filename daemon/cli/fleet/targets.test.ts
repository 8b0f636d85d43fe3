import { expect, it } from 'vitest';
import { parseTargets } from './targets.ts';

it.each([
  [['all'], 'all'],
  [
    ['a, b，a', 'c'],
    [{ site: 'a' }, { site: 'b' }, { site: 'c' }],
  ],
  [['hub/node-2'], [{ site: 'hub', node: 'node-2' }]],
  [['all/,eu/lab/'], [{ site: 'all' }, { site: 'eu/lab' }]],
])('reads %j', (values, targets) => {
  expect(parseTargets(values)).toEqual(targets);
});

it.each(['', 'a,', '/node', 'a,all'])('refuses “%s”', (value) => {
  expect(() => parseTargets([value])).toThrow('--at');
});
