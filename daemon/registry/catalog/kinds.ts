// Describes the built-in kinds and validates their settings, without loading their drivers.

import { consul, consulSettings } from '../drivers/consul/options.ts';
import type { DriverName } from '../driver-names.ts';
import { eureka, eurekaSettings } from '../drivers/eureka/options.ts';
import { kubernetes } from '../drivers/kubernetes/options.ts';
import { kubernetesSettings } from '../drivers/kubernetes/settings.ts';
import { nacos, nacosSettings } from '../drivers/nacos/options.ts';
import { servicecenter, serviceCenterSettings } from '../drivers/servicecenter/options.ts';
import type { KindDescription } from '../settings.ts';
import { zookeeper, zookeeperSettings } from '../drivers/zookeeper/options.ts';

export const kinds: Readonly<Record<DriverName, KindDescription>> = {
  servicecenter,
  eureka,
  consul,
  nacos,
  kubernetes,
  zookeeper,
};

const settings: Readonly<Record<DriverName, (given: unknown) => unknown>> = {
  servicecenter: serviceCenterSettings,
  eureka: eurekaSettings,
  consul: consulSettings,
  nacos: nacosSettings,
  kubernetes: kubernetesSettings,
  zookeeper: zookeeperSettings,
};

/** Returns why a built-in driver would reject these settings. `undefined` if they are valid, or the kind is external. */
export function validateSettings(kind: string, given: unknown): Error | undefined {
  if (!Object.hasOwn(settings, kind)) return undefined;
  try {
    settings[kind as DriverName](given);
    return undefined;
  } catch (thrown) {
    return thrown instanceof Error ? thrown : new Error(String(thrown));
  }
}
