// The effects that the Rules page announces are those that the engine then brings about.

import { expect, it } from 'vitest';
import { defaultGuardLimits, defaultRules, type Rule } from '../../daemon/model/rules.ts';
import { finish } from '../../daemon/support/steps.ts';
import { reviewRules } from '../../daemon/sync/views/rule-review.ts';
import { setUp } from './one-engine.ts';

const include = { match: {}, action: 'include' } as const;

it.each<[string, Rule, { lost: number; gained: number; addresses: number }]>([
  [
    'excludes a site',
    { match: { cluster: 'b' }, action: 'exclude' },
    { lost: 4, gained: 0, addresses: 0 },
  ],
  [
    'excludes instances',
    { match: { address: '10.0.0.0/31' }, action: 'exclude' },
    { lost: 2, gained: 0, addresses: 0 },
  ],
  ['renames', { ...include, rename: { app: 'other' } }, { lost: 4, gained: 4, addresses: 0 }],
  [
    'rewrites addresses',
    { ...include, endpoints: [{ from: '10.0.0.0/31', to: '10.9.0.0/31' }] },
    { lost: 0, gained: 0, addresses: 2 },
  ],
  [
    'makes fallbacks that are needed',
    { ...include, reserve: 1 },
    { lost: 0, gained: 0, addresses: 0 },
  ],
  [
    'ends the wait for a silent site',
    { ...include, match: { cluster: 'c' }, absence: { kind: 'drop' } },
    { lost: 3, gained: 0, addresses: 0 },
  ],
])('announces what a rule does that %s', async (_, rule, expected) => {
  const { clock, start, snapshot, copies } = setUp(
    undefined,
    undefined,
    undefined,
    async () => 'open',
  );
  const engine = await start();
  snapshot(engine, 4);
  snapshot(engine, 3, 'e', 'c', 100);
  await clock.advanceAsync(2_000);
  engine.peer('c').setStreamState('silent', '');
  await clock.advanceAsync(70_000);

  const rules = { ...defaultRules, import: [{ ...rule, match: { cluster: 'b', ...rule.match } }] };
  const [here] = finish(reviewRules(engine.ruleInventory(), rules)).changes;
  const [lost = 0, gained = 0] = [here?.losses?.instanceCount, here?.gains?.instanceCount];
  expect({ lost, gained, addresses: here?.addressCount ?? 0 }).toEqual(expected);
  expect(copies()).toBe(7);

  engine.setRules(rules, { ...defaultGuardLimits, share: 1 });
  await clock.advanceAsync(10_000);
  expect(copies()).toBe(7 - lost + gained);
  expect(finish(reviewRules(engine.ruleInventory(), rules)).changes).toEqual([]);
  void engine.stop(0);
  await clock.advanceAsync(1_000);
});
