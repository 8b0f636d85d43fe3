import { expect, it } from 'vitest';
import { createTranslator } from '../text/translate.ts';
import { describeConsequences } from './settings-effects.ts';

it('counts all copies that a policy removes, also if the change renames others', () => {
  const renamed = { services: [], serviceCount: 1, instanceCount: 100 };
  const here = { sites: ['beijing'], here: true, laterSites: false, marked: 0, unmarked: 0 };
  const change = {
    ...here,
    losses: renamed,
    gains: renamed,
    renames: renamed,
    addresses: [],
    addressCount: 0,
  };
  const effects = {
    changes: [change],
    unchangedSites: [],
    warnings: [],
    unknownSites: [],
  } as never;
  const losses = [{ service: 'shop/orders 1.0.0', cluster: 'shanghai', count: 60 }];
  const summary = describeConsequences(
    { site: 'beijing', losses, effects },
    createTranslator('en'),
  );
  expect(summary.removes).toBe(60);
  expect(summary.warnings[0]).toContain('shop/orders');
});

it('does not claim that other sites have all that they are offered', () => {
  const losses = [
    { service: 'orders', cluster: '', count: 3 },
    { service: 'billing', cluster: 'shanghai', count: 2 },
  ];
  const summary = describeConsequences({ site: 'beijing', losses }, createTranslator('en'));
  expect(summary.warnings).toEqual([
    'Stops offering 3 instances of orders. Other sites remove the copies that they have.',
    'Removes 2 copies of billing.',
  ]);
  expect(summary.typed?.label).toContain('at most 5 copies per site');
});
