import { expect, it } from 'vitest';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { RegistryCondition } from '../driver.ts';
import { deriveCondition } from './condition.ts';
import { createConditionReporter } from './condition-reporter.ts';

it('reports for how long a registry was silent, not since when that is known', () => {
  const clock = new VirtualClock();
  const reported: RegistryCondition[] = [];
  const report = createConditionReporter(
    (condition) => reported.push(condition),
    () => '',
    silentLogger,
    clock,
  );
  const silent = { state: 'unknown', reason: 'unreachable', detail: 'no answer' } as const;
  report(silent);
  report({ state: 'answering' });
  clock.advance(5_000);
  report({ state: 'answering' });
  // A call that was given ten seconds.
  clock.advance(10_000);
  report(silent);
  expect(reported).toEqual([silent, { state: 'answering' }, { ...silent, silentForMs: 10_000 }]);
});

it('reports once until when owners may come back, and again when that changes', () => {
  const clock = new VirtualClock();
  const reported: RegistryCondition[] = [];
  const report = createConditionReporter(
    (condition) => reported.push(condition),
    () => '',
    silentLogger,
    clock,
  );
  const poll = (ownersUntilMs: number): void => {
    report(deriveCondition({ clock, held: [], ownersUntilMs }));
  };
  const startMs = clock.monotonicMs();
  const startedAtMs = clock.nowMs();
  for (let second = 0; second < 20; second += 1) {
    poll(startMs + 30_000);
    clock.advance(1_000);
  }
  poll(startMs + 90_000);
  expect(reported).toMatchObject([
    { reason: 'waiting-for-owners', missing: { untilMs: startedAtMs + 30_000 } },
    { reason: 'waiting-for-owners', missing: { untilMs: startedAtMs + 90_000 } },
  ]);
});
