// The decisions and incidents that `syncer activity` lists. Each replica keeps what it has recorded, and the one that is
// asked joins the parts.

import type {
  Activity,
  ListActivityRequest,
  ListActivityResponse,
  ListIncidentsRequest,
  ListIncidentsResponse,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import type { Incident } from '../../model/incident.ts';
import type { AuditEntry, AuditFilter, AuditLog } from '../../store/ports.ts';
import { siteIncidents } from '../../sync/history/site-incidents.ts';
import { gather } from './gather.ts';
import type { ControlBackend } from './ports.ts';
import { viewActivity, viewIncident } from './row-view.ts';

type Sources = Pick<ControlBackend, 'audit' | 'engine' | 'identity' | 'replicas' | 'replicaCalls'>;

const defaultLimit = 100;
const maxLimit = 1_000;
const replicaTimeoutMs = 3_000;

export async function listActivity(
  sources: Sources,
  request: ListActivityRequest,
): Promise<ListActivityResponse> {
  const { audit, replicas, replicaCalls } = sources;
  const limit = Math.min(request.limit || defaultLimit, maxLimit);
  const read = await readActivity(audit, {
    ...(request.cluster === '' ? {} : { cluster: request.cluster }),
    ...(request.service === '' ? {} : { service: request.service }),
    ...(request.instance === '' ? {} : { instance: request.instance }),
    ...(request.action === '' ? {} : { action: request.action }),
    ...(request.beforeMs === undefined ? {} : { beforeMs: request.beforeMs }),
    ...(replicas === undefined ? {} : { ofSite: true }),
    limit,
  });
  const own = read.filter(({ timeMs }) => isOfSite(sources, timeMs)).map(viewActivity);
  if (replicaCalls === undefined) return { entries: own, missingReplicas: [] };
  const { parts, missingReplicas } = await gather(sources, own, async (node) => {
    const { entries } = await replicaCalls.call(node, 'listActivity', request, replicaTimeoutMs);
    return entries;
  });
  const all = [...parts].flatMap(([node, entries]) =>
    entries.map((entry): Activity => ({ ...entry, node })),
  );
  return { entries: all.sort((a, b) => b.timeMs - a.timeMs).slice(0, limit), missingReplicas };
}

export async function listIncidents(
  sources: Sources,
  request: ListIncidentsRequest,
): Promise<ListIncidentsResponse> {
  const { engine, replicas, replicaCalls } = sources;
  const { cluster, limit, troubles, allKinds = false, ownPart = false } = request;
  const leftOut = new Set([
    ...(troubles ? ['changes', 'configured'] : []),
    ...(allKinds ? [] : ['leader', 'configured']),
  ]);
  const own = engine.incidents.filter(
    (incident) =>
      isOfSite(sources, incident.fromMs) &&
      !leftOut.has(incident.kind) &&
      (cluster === '' || incident.cluster === cluster),
  );
  if (ownPart) return { incidents: [], missingReplicas: [], ownPartJson: JSON.stringify(own) };
  const view = (all: readonly Incident[]) =>
    all.slice(0, Math.min(limit || defaultLimit, maxLimit)).map(viewIncident);
  if (replicaCalls === undefined) return { incidents: view(own), missingReplicas: [] };
  const { parts, missingReplicas } = await gather(sources, own, async (node) => {
    const asked = { ...request, ownPart: true };
    const { ownPartJson = '' } = await replicaCalls.call(
      node,
      'listIncidents',
      asked,
      replicaTimeoutMs,
    );
    return JSON.parse(ownPartJson) as Incident[];
  });
  return { incidents: view(siteIncidents(parts, replicas?.view().leader?.node)), missingReplicas };
}

function isOfSite({ engine: { memberSinceMs = -Infinity } }: Sources, timeMs: number): boolean {
  return timeMs > memberSinceMs;
}

/** Returns the newest first. A large import logs the copies that it has created as `imported`, so `created` includes that. */
export async function readActivity(
  audit: Pick<AuditLog, 'read'>,
  filter: AuditFilter,
): Promise<readonly AuditEntry[]> {
  const entries = await audit.read(filter);
  if (filter.action !== 'created') return entries;
  const imports = await audit.read({ ...filter, action: 'imported' });
  return [...entries, ...imports].sort((a, b) => b.timeMs - a.timeMs).slice(0, filter.limit);
}
