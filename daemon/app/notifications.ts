// Connects the notifier to the conditions of the daemon, and to the other replicas.

import type { Config } from '../config/schema.ts';
import type { ControlBackend } from '../api/control/ports.ts';
import { explainedConditions } from '../api/control/state-view.ts';
import type { ReplicaQueries } from '../mesh/replica-queries.ts';
import { titleOf } from '../model/outage.ts';
import { incidentOf } from '../monitor/health/incident-of.ts';
import { startNotifier, type Notifier } from '../monitor/notify/notifier.ts';
import { replicaReceipts } from '../monitor/notify/receipts.ts';
import { receiversOf } from '../monitor/notify/receivers.ts';
import { siteQueries } from '../monitor/notify/site-queries.ts';
import type { Logger } from '../support/logger.ts';
import type { Random } from '../support/random.ts';
import { incidentText } from '../sync/history/incident-text.ts';

/** Notifies the configured webhooks, if there are any. */
export function startNotifications(
  { notify, dataDir }: Config,
  backend: ControlBackend,
  queries: ReplicaQueries,
  parts: { readonly random: Random; readonly logger: Logger },
): Notifier | undefined {
  if (receiversOf(notify).length === 0) return undefined;
  const { identity, engine, replicas, clock } = backend;
  const { cluster, node, version } = identity;
  const others = (): readonly string[] =>
    (backend.poolView()?.replicas ?? [])
      .filter(({ name, status }) => status === 'alive' && name !== node)
      .map(({ name }) => name);
  /** While no replica leads, one of them still has to report that. */
  const isFirstOfLeaderless = (): boolean => {
    if (replicas === undefined || replicas.view().leader !== undefined) return false;
    return others().every((name) => node < name);
  };
  return startNotifier(notify, {
    cluster,
    node,
    version,
    clock,
    ...parts,
    dataDir,
    conditions: () => explainedConditions(backend),
    outages: () => engine.outages()?.map(({ key }) => titleOf(key)),
    incident: (matter) => {
      const incident = incidentOf(matter, engine.incidents);
      return incident === undefined ? [] : incidentText(incident);
    },
    speaks: () => engine.status().role === 'leader' || isFirstOfLeaderless(),
    receipts: replicas === undefined ? undefined : replicaReceipts(queries, others),
    sites:
      backend.pool &&
      siteQueries(backend.pool, node, () => backend.sites.routes().dialsOut === true),
  });
}
