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
