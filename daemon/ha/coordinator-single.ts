// The coordinator of a single syncer: it always leads, and keeps everything in its own store.

import { forgetEtcd } from '../store/etcd/store.ts';
import { openHeldList } from '../store/held-list.ts';
import { localOverrides } from '../store/overrides.ts';
import type { Store } from '../store/ports.ts';
import { openLocalValues } from '../store/leader-values.ts';
import { SingleSyncerRole } from '../sync/role-single.ts';
import type { Coordinator } from './coordinator.ts';
import { serveOverrides } from './single-syncer-overrides.ts';

export function createSingleCoordinator(store: Store): Coordinator {
  forgetEtcd(store);
  const overrides = localOverrides(store);
  return {
    store,
    overrides,
    localOverrides: overrides,
    openHeldList: () => openHeldList(store),
    openHistory: () => openLocalValues('site-history', store),
    openCallPorts: () => openLocalValues('call-ports', store),
    createRole: (deps) => new SingleSyncerRole(deps),
    tags: { clusterPort: 0, etcdTls: false },
    preferredHost: undefined,
    alwaysRejoins: false,
    flushOverrides: () => Promise.resolve(),
    fence: (driver) => driver,
    start({ queries, membership }) {
      // Replicas that are about to replace this syncer take over its overrides.
      const isReplica = (node: string): boolean =>
        membership.view.replicas.some(({ name }) => name === node);
      serveOverrides(queries, () => store.loadState(), isReplica);
      return undefined;
    },
    stop: () => Promise.resolve(),
  };
}
