import { expect, it } from 'vitest';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import type { RegistryCondition } from '../driver.ts';
import { conditionOf } from './condition.ts';
import { conditionTeller } from './condition-reporter.ts';

it('says for how long a registry was silent, not since when that is known', () => {
  const clock = new VirtualClock();
  const told: RegistryCondition[] = [];
  const say = conditionTeller(
    (condition) => told.push(condition),
    () => '',
    silentLogger,
    clock,
  );
  const silent = { state: 'unknown', reason: 'unreachable', detail: 'no answer' } as const;
  say(silent);
  say({ state: 'answering' });
  clock.advance(5_000);
  say({ state: 'answering' });
  // A call that was given ten seconds.
  clock.advance(10_000);
  say(silent);
  expect(told).toEqual([silent, { state: 'answering' }, { ...silent, silentForMs: 10_000 }]);
});

it('says once until when owners may come back, and again when that changes', () => {
  const clock = new VirtualClock();
  const told: RegistryCondition[] = [];
  const say = conditionTeller(
    (condition) => told.push(condition),
    () => '',
    silentLogger,
    clock,
  );
  const round = (ownersUntilMs: number): void => {
    const calm = { trouble: undefined, nodesDiffer: undefined, held: [], emptyFromStart: false };
    say(conditionOf({ clock, ...calm, ownersUntilMs }));
  };
  const startMs = clock.monotonicMs();
  const startedAtMs = clock.nowMs();
  for (let second = 0; second < 20; second += 1) {
    round(startMs + 30_000);
    clock.advance(1_000);
  }
  round(startMs + 90_000);
  expect(told).toMatchObject([
    { reason: 'waiting-for-owners', missing: { untilMs: startedAtMs + 30_000 } },
    { reason: 'waiting-for-owners', missing: { untilMs: startedAtMs + 90_000 } },
  ]);
});
