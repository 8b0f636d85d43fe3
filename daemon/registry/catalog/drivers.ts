// Creates the driver that `--sc-plugin` names.

import type { RegistryAccess } from '../access.ts';
import { driver as consul } from '../drivers/consul/index.ts';
import type { DriverName } from '../driver-names.ts';
import type { DriverEnvironment, RegistryDriver } from '../driver.ts';
import { driver as eureka } from '../drivers/eureka/index.ts';
import { driver as kubernetes } from '../drivers/kubernetes/index.ts';
import { driver as nacos } from '../drivers/nacos/index.ts';
import { chooseDriver } from '../plugin/choose.ts';
import { runInProcess, type BuiltInDefinition } from '../plugin/in-process.ts';
import { completeOptions, splitCredentials } from '../plugin/option-values.ts';
import { createPluginDriver } from '../plugin/plugin-driver.ts';
import { driver as servicecenter } from '../drivers/servicecenter/index.ts';
import { driver as zookeeper } from '../drivers/zookeeper/index.ts';
import { noRegistry } from '../../../proto/status/workstation.ts';
import { createEmptyDriver } from './no-registry.ts';

const drivers: Readonly<Record<DriverName, BuiltInDefinition>> = {
  servicecenter,
  eureka,
  consul,
  nacos,
  kubernetes,
  zookeeper,
};

/** Where the registry is, and the options of its driver. */
export interface GivenSettings {
  readonly registry: RegistryAccess;
  readonly options?: Readonly<Record<string, unknown>>;
}

/**
 * Returns the driver that `wanted` means: built in, a file, or an installed package. Throws an error that
 * names what is wrong with name or settings and the remedy.
 */
export function createDriver(
  wanted: string,
  { registry, options = {} }: GivenSettings,
  environment: DriverEnvironment,
): RegistryDriver {
  if (wanted === noRegistry) return createEmptyDriver(environment);
  const chosen = chooseDriver(wanted);
  if (chosen.kind === 'built-in') {
    return runInProcess(drivers[chosen.name])({ ...options, ...registry }, environment);
  }
  const { location, description } = chosen;
  const access = splitCredentials(description, registry, options);
  const values = completeOptions(description, access.own);
  return createPluginDriver(
    { location, description, options: values, registry: access.registry },
    environment,
  );
}
