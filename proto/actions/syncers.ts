// The syncers of a site, for the actions that each of them has to carry out.

import type { Replica } from '../gen/syncer/control/v1/control.ts';
import type { Daemon, Site } from './action.ts';

export interface Syncer {
  readonly node: string;
  /** `undefined` if it does not run, or cannot be reached from here. */
  readonly daemon: Daemon | undefined;
}

/** Returns the syncers that are meant. The first is the one that has answered, which is usually the leader. */
export async function syncersOf({
  daemon,
  replicas,
}: Site): Promise<readonly [Syncer, ...Syncer[]]> {
  // The desktop program also changes the settings of its daemon while that is down.
  if (replicas === undefined)
    return [{ node: (await daemon.cluster({}).catch(() => undefined))?.node ?? '', daemon }];
  const { node, replicas: all } = await daemon.cluster({});
  const others = all.filter((one) => !one.self && !isRemoved(one));
  if (others.length === 0) return [{ node, daemon }];
  return [
    // Without its name, another replica would answer while this one restarts.
    { node, daemon: replicas.daemonOf(node) ?? daemon },
    ...others.map((one) => ({
      node: one.node,
      daemon: one.status === 'alive' ? replicas.daemonOf(one.node) : undefined,
    })),
  ];
}

/** A replica that is only stopped has left the pool too, but is still a member of etcd. */
export function isRemoved({ status, etcd }: Pick<Replica, 'status' | 'etcd'>): boolean {
  return status === 'left' && etcd === 'none';
}

export function nodesOf(syncers: readonly Pick<Syncer, 'node'>[]): string[] {
  return syncers.map(({ node }) => node);
}
