// What the answers to "Why can't I reach …?" are found from, of the fake daemon: the page meets real answers.

import type { WhySources } from '../../../daemon/api/control/why.ts';
import { noRoutes } from '../../../daemon/monitor/health/routes.ts';
import type { InstanceRow, KnownService, SyncStatus } from '../../../daemon/sync/types.ts';
import type { Activity, State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/health.ts';
import { ownCluster } from './sites.ts';

interface FakeParts {
  readonly rows: () => readonly InstanceRow[];
  readonly instances: WhySources['engine']['instances'];
  readonly state: () => State;
  readonly activity: readonly Activity[];
}

export function whySources({ rows, instances, state, activity }: FakeParts): WhySources {
  return {
    engine: {
      instances,
      trace: () => ({}),
      rewrittenAt: () => [],
      knownServices: () => knownServices(rows()),
      status: () => statusOf(state()),
    },
    sites: { status: () => statusOf(state()), routes: () => noRoutes, privateCopies: () => [] },
    clock: { nowMs: () => state().nowMs },
    audit: {
      read: async ({ service, instance, limit }) =>
        activity
          .filter((entry) => entry.service === service || entry.instance === instance)
          .map((entry) => ({ ...entry, reason: entry.reason ?? textOf('reason.written') }))
          .slice(0, limit),
    },
    exportLinks: () => [],
    lookup: async () => ({ records: [], nextPageToken: '', total: 0, keptBack: false }),
  };
}

/** Each service once for every cluster that has it. */
function* knownServices(rows: readonly InstanceRow[]): Iterable<KnownService> {
  const seen = new Set<string>();
  for (const { key, originCluster: cluster } of rows) {
    const id = `${cluster} ${key.name} ${key.version}`;
    if (seen.has(id)) continue;
    seen.add(id);
    yield { ...key, cluster, origin: key, instances: 1, included: true, rule: '' };
  }
}

/** What an answer needs of the daemon's state. */
function statusOf({ registry, figures, peers }: State): SyncStatus {
  const { address = '', kind = '', sinceMs = 0, findings = {} } = registry ?? {};
  return {
    cluster: ownCluster,
    pausedAll: figures?.pausedAll,
    registry: { address, kind, findings },
    condition: { state: 'answering' },
    conditionSinceMs: sinceMs,
    queue: { waiting: figures?.queueWaiting, inFlight: 0 },
    peers: peers?.peers.map((peer) => ({ ...peer, isWhole: peer.link === 'connected' })),
  } as unknown as SyncStatus;
}
