// Finds the etcd process of a replica, for tests that kill or pause it.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { poll } from './poll.ts';
import type { ReplicaSite } from './replica-sites.ts';

/** Waits until etcd runs, and returns its process id. The replica restarts a killed etcd after a while. */
export function etcdPid(site: ReplicaSite, node: string): Promise<number> {
  const file = path.join(site.machines.get(node)?.dataDir ?? '', 'etcd', 'etcd.pid');
  return poll(() => {
    const pid = Number(readFileSync(file, 'utf8'));
    return readFileSync(`/proc/${pid}/comm`, 'utf8').trim() === 'etcd' ? pid : undefined;
  }, 60_000);
}

/** Waits until the etcd of every running replica is up, so that the next fault affects only one of three. */
export async function membersRun(site: ReplicaSite): Promise<void> {
  for (const node of site.replicas.keys()) await etcdPid(site, node);
}
