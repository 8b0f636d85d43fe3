// The effects that the Rules page announces are those that the engine then brings about.

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { lossesUnder } from '../../daemon/api/control/rules-change.ts';
import { countOf } from '../../proto/rules/losses.ts';
import { defaultGuardLimits, defaultRules, type Rule } from '../../daemon/model/rules.ts';
import { serviceKeyText } from '../../daemon/model/service.ts';
import { finish } from '../../daemon/support/steps.ts';
import { reviewRules } from '../../daemon/sync/views/rule-review.ts';
import { byName, started } from './offered-services.ts';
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

it('plans what follows for every service, although it looks only at those that a change touches', async () => {
  const rule = fc.record({
    match: fc.constantFrom(
      { service: 'pay' },
      { service: 'Pay' },
      { service: 's*' },
      { environment: 'production' },
      { cluster: 'eureka' },
    ),
    effect: fc.constantFrom<Partial<Rule>>(
      { action: 'exclude' },
      { rename: { service: 'pay' } },
      { rename: { service: '{service}-far' } },
      { rename: { service: 'here' }, reserve: 1 },
      { merge: true },
      {},
    ),
  });
  const onInstances = fc.record({
    match: fc.constantFrom(
      { address: '10.0.0.0/31' },
      { address: '10.0.0.4/30' },
      { address: '10.0.0.2', service: 'pay' },
    ),
    effect: fc.constantFrom<Partial<Rule>>({ action: 'exclude' }, {}),
  });
  const rules = fc.array(fc.oneof(rule, rule, onInstances), { maxLength: 3 }).map((list) => ({
    ...defaultRules,
    import: list.map(({ match, effect }): Rule => ({ ...include, match, ...effect })),
  }));
  const { offer, native, engine, clock, found } = await started({ ...byName, kind: 'consul' });
  await offer('servicecenter', [
    { at: 1, environment: 'production' },
    { at: 2, environment: 'testing' },
    { at: 3, name: 'stock', environment: 'testing' },
    { at: 4, name: 'orders' },
  ]);
  await offer('eureka', [
    { at: 5, name: 'Pay' },
    { at: 6, name: 'search' },
  ]);
  const copies = (): number => Object.values(found()).flat().length;

  for (const next of fc.sample(rules, { seed: 1, numRuns: 60 })) {
    await native({ at: 7, name: 'here' });
    const { items } = finish(engine().planInSteps(next));
    const count = (action: string): number => items.filter((item) => item.action === action).length;
    const [here] = finish(reviewRules(engine().ruleInventory(), next)).changes;
    const lost = countOf(finish(lossesUnder(engine(), next)));
    const before = copies();
    engine().setRules(next, { ...defaultGuardLimits, share: 1 });
    await clock.advanceAsync(3_000);
    const announced = (here?.gains?.instanceCount ?? 0) - (here?.losses?.instanceCount ?? 0);
    expect(announced, JSON.stringify(next.import)).toBe(copies() - before);
    expect(count('add')).toBe(here?.gains?.instanceCount ?? 0);
    expect(count('remove')).toBe(here?.losses?.instanceCount ?? 0);
    const [leaving = [], arriving = []] = ['remove', 'add'].map((action) => {
      const own = items.filter((item) => item.action === action);
      const groups = Map.groupBy(own, ({ service }) => serviceKeyText(service)).values();
      return [...groups].map((group) => group.map((item) => item.originInstanceId).sort());
    });
    const moved = leaving.flat().filter((id) => arriving.flat().includes(id)).length;
    expect(lost, JSON.stringify(next.import)).toBe(count('remove') - moved);
    // Copies only count as renamed if one service gains exactly those that another loses.
    const renamed = leaving.filter((ids) => arriving.some((each) => each.join() === ids.join()));
    expect(here?.renames?.instanceCount ?? 0).toBe(renamed.flat().length);
    expect(finish(engine().planInSteps()).items).toEqual([]);
  }
});

it.each([
  ['is only a reserve there', { reserve: 1 }, 7],
  ['has the address of an application there', {}, 1],
])('removes a renamed copy that %s, as planned', async (_, effect, at) => {
  const { offer, native, engine, clock, found } = await started({ ...byName, kind: 'consul' });
  await offer('servicecenter', [{ at: 1, name: 'pay' }]);
  await native({ at, name: 'here' });
  expect(found().pay).toHaveLength(1);
  const rule = { ...include, match: { service: 'pay' }, rename: { service: 'here' }, ...effect };
  const next = { ...defaultRules, import: [rule] };
  expect(finish(engine().planInSteps(next)).items).toContainEqual(
    expect.objectContaining({ action: 'remove' }),
  );
  engine().setRules(next, defaultGuardLimits);
  await clock.advanceAsync(3_000);
  expect(found().pay ?? []).toEqual([]);
});
