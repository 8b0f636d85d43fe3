// A site learns only after an upgrade that a site from which it has copies succeeds another.

import { expect, it, onTestFinished } from 'vitest';
import { defaultGuardLimits, defaultRules, type Rules } from '../../daemon/model/rules.ts';
import { setUp } from './one-engine.ts';

const excluding = (...sites: readonly string[]): Rules => ({
  ...defaultRules,
  import: sites.map((cluster) => ({ match: { cluster }, action: 'exclude' })),
});
const renaming: Rules = {
  ...defaultRules,
  import: [{ match: { cluster: 'old' }, action: 'include', rename: { app: 'legacy' } }],
};

async function site(rules: Rules) {
  const { clock, registry, start, snapshot, beat } = setUp(undefined, undefined, rules);
  let engine = await start();
  const stop = async () => {
    await Promise.all([engine.stop(0), clock.advanceAsync(5_000)]);
  };
  onTestFinished(stop);
  return {
    engine: () => engine,
    /** The new engine knows no succession, as without `sites.json`. */
    async restart() {
      await stop();
      engine = await start();
    },
    learn: () => engine.setSuccessions(new Map([['b', { predecessors: ['old'], isProven: true }]])),
    /** Returns the app of each copy. */
    async receive() {
      snapshot(engine, 3);
      for (let second = 0; second < 6; second += 1) {
        beat(engine);
        await clock.advanceAsync(1_000);
      }
      return [...registry.services.values()].flatMap(({ service, instances }) =>
        Array.from(instances, () => service.app),
      );
    },
  };
}

it.each([
  ['excludes', excluding('old')],
  ['renames', renaming],
])(
  'keeps copies that a rule for the predecessor %s, until a rule names their site',
  async (_, rules) => {
    const { engine, restart, learn, receive } = await site(rules);
    const before = await receive();
    expect(before).toHaveLength(3);
    for (let starts = 0; starts < 2; starts += 1) {
      await restart();
      learn();
      expect(await receive()).toEqual(before);
      expect(engine().status().uninheritedRules).toEqual([
        { site: 'b', predecessor: 'old', rules: 1 },
      ]);
    }
    engine().setRules(excluding('old', 'b'), defaultGuardLimits);
    expect([await receive(), engine().status().uninheritedRules]).toEqual([[], []]);
  },
);

it('applies the rules to a successor that was known in time, also if it is learned again', async () => {
  const { restart, learn, receive } = await site(renaming);
  for (let starts = 0; starts < 2; starts += 1) {
    learn();
    expect(await receive()).toEqual(['legacy', 'legacy', 'legacy']);
    await restart();
  }
});
