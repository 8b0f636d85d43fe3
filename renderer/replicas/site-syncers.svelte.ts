// Follows the syncers of this site while a component that shows them is visible.

import { onMount } from 'svelte';
import { getHost } from '../lib/context.ts';
import { daemonState } from '../lib/daemon-state.svelte.ts';
import { Resource } from '../lib/resource.svelte.ts';
import { repeatWhileVisible } from '../lib/visibility.ts';
import { syncerRows, type SiteSyncers, type SyncerRow } from './view.ts';

/** The state does not report a change of etcd or of a check. */
const intervalMs = 2_000;

export interface FollowedSyncers {
  readonly resource: Resource<SiteSyncers>;
  /** False while the last answer may be out of date. */
  readonly isCurrent: boolean;
  readonly rows: readonly SyncerRow[];
}

/** Call it while a component is created. */
export function followSyncers(): FollowedSyncers {
  const { daemon } = getHost();
  const resource = new Resource<SiteSyncers>(async () => {
    const setup = await daemon.replicaSetup({});
    return { setup, cluster: await daemon.cluster({}) };
  });

  onMount(() => repeatWhileVisible(intervalMs, () => resource.refresh()));

  return {
    resource,
    get isCurrent() {
      return resource.error === undefined && daemonState.connection.state !== 'lost';
    },
    get rows() {
      if (resource.value === undefined) return [];
      const version = daemonState.state?.identity?.version ?? '';
      const rows = syncerRows(resource.value, { address: '', version });
      return this.isCurrent ? rows : rows.map((row) => ({ ...row, role: 'unknown' as const }));
    },
  };
}
