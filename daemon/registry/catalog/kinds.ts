// Every built-in kind of registry, known without its driver: what it is told, and how that is checked.

import { consul, consulSettings } from '../drivers/consul/options.ts';
import type { DriverName } from '../driver-names.ts';
import { eureka, eurekaSettings } from '../drivers/eureka/options.ts';
import { kubernetes, kubernetesSettings } from '../drivers/kubernetes/options.ts';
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

/** Returns why a driver would not begin with these settings; `undefined`: it would, or it is none of ours. */
export function refusalOfSettings(kind: string, given: unknown): Error | undefined {
  if (!Object.hasOwn(settings, kind)) return undefined;
  try {
    settings[kind as DriverName](given);
    return undefined;
  } catch (thrown) {
    return thrown instanceof Error ? thrown : new Error(String(thrown));
  }
}
