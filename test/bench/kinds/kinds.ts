// The real servers of each kind.

import * as servers from '../../interop/servers/servers.ts';
import { registryUnavailable } from '../../support/registry.ts';
import { startConsul } from './registries/consul.ts';
import { startEureka } from './registries/eureka.ts';
import { startKubernetes } from './registries/kubernetes.ts';
import { startNacos } from './registries/nacos.ts';
import { startServiceCenter } from './registries/servicecenter.ts';
import { startZooKeeper } from './registries/zookeeper.ts';
import type { Registry } from './registry.ts';

export interface Kind {
  readonly start: () => Promise<Registry>;
  /** Why its server cannot be started. */
  readonly missing: string | undefined;
}

export const kinds: Readonly<Record<string, Kind>> = {
  servicecenter: { start: startServiceCenter, missing: registryUnavailable('servicecenter') },
  eureka: { start: startEureka, missing: servers.eurekaMissing },
  nacos: { start: startNacos, missing: servers.nacosMissing },
  consul: { start: startConsul, missing: servers.consulMissing },
  zookeeper: { start: startZooKeeper, missing: servers.zookeeperMissing },
  kubernetes: { start: startKubernetes, missing: servers.kubernetesMissing },
};

/** Starts two servers, which `stack` ends. */
export async function startTwo(start: Kind['start'], stack: AsyncDisposableStack) {
  const starts = [start(), start()] as const;
  // If one does not start, the other must still be stopped.
  for (const each of await Promise.allSettled(starts)) {
    if (each.status === 'fulfilled') stack.use(each.value);
  }
  return Promise.all(starts);
}
