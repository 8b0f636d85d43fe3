// Runs a built-in driver in the syncer's own thread, because it is trusted.

import type { RegistryAccess } from '../access.ts';
import { BackgroundWrites } from '../background-writes.ts';
import type { DriverEnvironment, RegistryDriver } from '../driver.ts';
import { readSettings, type KindDescription } from '../settings.ts';
import { applyContentRules, lossesByRules } from './content-rules.ts';
import {
  errorTextOf,
  type BuiltInDriver,
  type BuiltInEnvironment,
  type DriverDefinition,
  type OptionValues,
} from './definition.ts';
import { withHiddenLogin } from './hidden-login.ts';

export type BuiltInDefinition = Omit<DriverDefinition, 'create'> &
  KindDescription & {
    create(options: OptionValues, environment: BuiltInEnvironment): BuiltInDriver;
  };

/** The settings are the driver's own options, and the address and login of the registry. */
export function runInProcess(
  definition: BuiltInDefinition,
): (given: unknown, environment: DriverEnvironment) => RegistryDriver {
  const { kind, renewBatchSize, content } = definition;
  return (given, environment) => {
    const own: Record<string, unknown> = {};
    const registry: Record<string, unknown> = {};
    for (const [name, value] of Object.entries(readSettings(definition, given))) {
      (Object.hasOwn(definition.options, name) ? own : registry)[name] = value;
    }
    const access = registry as unknown as RegistryAccess;
    const background = new BackgroundWrites();
    const driver = definition.create(own as OptionValues, {
      ...environment,
      background,
      logger: environment.logger.child({ part: kind }),
      registry: access,
      errorText: errorTextOf(definition),
    });
    const complete = Object.assign(driver, {
      kind,
      background,
      renewBatchSize,
      normalise: driver.normalise ?? ((instance) => applyContentRules(instance, content)),
      losses: driver.losses ?? ((copy) => lossesByRules(copy, content)),
    } satisfies Partial<RegistryDriver>);
    return withHiddenLogin(complete, access);
  };
}
