// Converts rows of lists to messages.

import { redacted } from '../../../proto/text/redact.ts';
import { uncopiedKey } from '../../model/stamp.ts';
import { instanceWithoutSecrets, withoutCredentials } from '../../sync/rules/secrets.ts';
import type { ServiceKey } from '../../model/service.ts';
import type { InstanceRow, PlanItem, PlanView } from '../../sync/types.ts';
import { incidentText } from '../../sync/history/incident-text.ts';
import type { Incident } from '../../model/incident.ts';
import type { Token } from '../auth/tokens.ts';
import type { AuditEntry } from '../../store/ports.ts';
import type {
  Activity,
  Incident as IncidentMessage,
  InstanceDetail,
  InstanceRow as InstanceRowMessage,
  PlanItem as PlanItemMessage,
  PlanResponse,
  ServiceKey as ServiceKeyMessage,
  ServiceRow as ServiceRowMessage,
  Token as TokenMessage,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import type { ListedService } from './services/service-list.ts';

export function viewService(row: ListedService): ServiceRowMessage {
  return {
    key: viewKey(row),
    serviceId: row.serviceId,
    madeBy: row.madeBy,
    nativeInstances: row.nativeInstances,
    foreignInstances: { ...row.foreignInstances },
    health: row.found.health,
    upInstances: row.found.up,
    keptInstances: row.found.kept,
  };
}

export function viewInstance(row: InstanceRow): InstanceRowMessage {
  return {
    key: viewKey(row.key),
    serviceId: row.instance.serviceId,
    instanceId: row.instance.instanceId,
    endpoints: row.instance.endpoints.map(withoutCredentials),
    hostName: row.instance.hostName,
    status: row.instance.status,
    originCluster: row.originCluster,
    originServiceId: row.originServiceId,
    originInstanceId: row.originInstanceId,
    state: row.state,
    stateReason: row.stateReason,
    leaseUntilMs: row.leaseUntilMs,
    expiresAtMs: row.expiresAtMs,
    sinceMs: row.sinceMs,
    unreachable: row.unreachable,
    view: row.view && { name: row.view.name, differences: [...row.view.differences] },
  };
}

/** Hides secrets, because a manager at another site may ask. */
export function viewInstanceDetail(row: InstanceRow): InstanceDetail {
  const { instance } = row;
  const { properties: shown, healthCheck: check } = instanceWithoutSecrets(instance);
  const properties = Object.entries(instance.properties).map(
    ([key, value]) => [key, key === uncopiedKey ? value : (shown[key] ?? redacted)] as const,
  );
  return {
    row: viewInstance(row),
    properties: Object.fromEntries(properties),
    version: instance.version,
    healthCheck: check && {
      mode: check.mode,
      port: check.port,
      intervalSeconds: check.interval,
      times: check.times,
      url: check.url,
    },
    dataCenterInfo: instance.dataCenterInfo && { ...instance.dataCenterInfo },
  };
}

export function viewActivity({
  services: _services,
  following: _following,
  ...entry
}: AuditEntry): Activity {
  return { ...entry, by: entry.by };
}

export function viewToken(token: Token): TokenMessage {
  return { ...token, by: { ...token.by } };
}

export function viewIncident(incident: Incident): IncidentMessage {
  const { id, kind, cluster, fromMs, toMs, counters } = incident;
  const lastMs = Math.max(
    toMs ?? fromMs,
    ...Object.values(counters).map((counter) => counter.lastMs),
  );
  return { id, kind, cluster, fromMs, toMs, lastMs, text: [...incidentText(incident)] };
}

export function viewPlan(plan: PlanView): PlanResponse {
  return {
    items: plan.items.map(viewPlanItem),
    unchanged: plan.unchanged,
    leftOut: plan.leftOut.map((left) => ({ ...left })),
    problems: [],
    idleRules: [],
    effects: undefined,
    offers: (plan.offers ?? []).map((offer) => ({
      ...offer,
      clusters: [...offer.clusters],
      services: offer.services.map(viewKey),
    })),
  };
}

function viewPlanItem(item: PlanItem): PlanItemMessage {
  const { service, changes, endpoints = [], endpointsBefore = [] } = item;
  return {
    ...item,
    service: viewKey(service),
    changes: [...changes],
    endpoints: [...endpoints],
    endpointsBefore: [...endpointsBefore],
  };
}

/** Returns only the identity of a service. */
export function viewKey(key: ServiceKey): ServiceKeyMessage {
  const { domain, project, environment, app, name, version } = key;
  return { domain, project, environment, app, name, version };
}
