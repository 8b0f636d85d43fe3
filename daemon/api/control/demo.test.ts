import { expect, it } from 'vitest';
import { isAllowedInDemo } from './demo.ts';

it.each(['joinPool', 'invite', 'startMove', 'changeCalls', 'inviteReplicas'] as const)(
  'refuses %s, which would reach beyond the sample sites',
  (method) => expect(isAllowedInDemo(method, {})).toBe(false),
);

it.each(['pause', 'applyRules', 'getState'] as const)('allows %s', (method) =>
  expect(isAllowedInDemo(method, {})).toBe(true),
);

it('judges a change of settings by all of its keys', () => {
  const change = (...keys: string[]) =>
    isAllowedInDemo('applyConfig', { changes: keys.map((key) => ({ key })) });
  expect(change('rules.import', 'guard.count', 'log.level')).toBe(true);
  expect(change('rules.import', 'peers.static')).toBe(false);
});
