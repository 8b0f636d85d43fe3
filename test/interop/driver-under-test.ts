// What the tests of drivers at real registries share: a driver whose reports are recorded, and a copy for it to write.

import { onTestFinished } from 'vitest';
import type { Instance } from '../../daemon/model/service.ts';
import { stampInstance } from '../../daemon/model/stamp.ts';
import type { RegistryMemory } from '../../daemon/registry/driver.ts';
import { runInProcess } from '../../daemon/registry/plugin/in-process.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemRandom } from '../../daemon/support/random.ts';
import { sampleInstance } from '../contract/native-application.ts';
import { observe, type ObservedDriver } from '../contract/observed-driver.ts';

export const never = new AbortController().signal;

/** Runs a driver until the test ends. */
export function runDriver(
  driver: Parameters<typeof runInProcess>[0],
  options: object,
  memory: RegistryMemory = { known: 0 },
): ObservedDriver {
  const context = {
    clock: systemClock,
    random: systemRandom,
    logger: silentLogger,
  };
  const observed = observe(runInProcess(driver)(options, context), memory);
  onTestFinished(() => observed.stop());
  return observed;
}

/** Returns a copy of an instance of the site `south`. */
export function copyUnder(serviceId: string, change: Partial<Instance> = {}): Instance {
  const base = sampleInstance(change);
  const stamp = {
    originCluster: 'south',
    originService: 's',
    originInstance: base.instanceId,
    epoch: 1,
  };
  const properties = stampInstance(base.properties, stamp, base.healthCheck);
  return { ...base, serviceId, properties };
}
