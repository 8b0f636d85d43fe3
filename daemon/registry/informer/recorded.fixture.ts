// Runs a driver until the end of a test, and records what it reports.

import { onTestFinished } from 'vitest';
import { systemClock } from '../../support/clock.ts';
import { silentLogger } from '../../support/logger.ts';
import { seededRandom } from '../../support/random.ts';
import type { RegistryChange, RegistryCondition, RegistryDriver } from '../driver.ts';
import { runInProcess } from '../plugin/in-process.ts';

export function startRecorded(
  kind: Parameters<typeof runInProcess>[0],
  options: Readonly<Record<string, unknown>>,
  past?: Parameters<RegistryDriver['start']>[1],
) {
  const around = { clock: systemClock, random: seededRandom(1), logger: silentLogger };
  const driver = runInProcess(kind)(options, {
    ...around,
  });
  onTestFinished(() => driver.stop());
  const changes: RegistryChange[] = [];
  const conditions: RegistryCondition[] = [];
  driver.start(
    {
      changed: (change) => changes.push(change),
      condition: (condition) => conditions.push(condition),
    },
    past,
  );
  const removed = () => changes.flatMap(({ removedInstances }) => removedInstances);
  return { driver, changes, conditions, removed };
}
