// Helpers that services, tags and schemas share.

import type { Service, Tenant } from './content.ts';
import type { Context } from './context.ts';
import { noService } from './errors.ts';
import { checkString, serviceIdRule } from './fields.ts';
import type { ServiceRecord } from './store.ts';

/** Returns the service. Throws 400012 with `detail` if it does not exist. */
export function requireService(
  context: Context,
  tenant: Tenant,
  serviceId: string,
  detail?: string,
): ServiceRecord {
  checkString('GetServiceRequest.ServiceId', serviceId, serviceIdRule);
  const record = context.store.service(tenant, serviceId);
  if (record === undefined) throw noService(detail);
  return record;
}

/** Changes a service, updates its `modTimestamp` and records the change in the history. */
export function editService(
  context: Context,
  record: ServiceRecord,
  who: string,
  what: string,
  edit: (old: Service) => Service,
): void {
  const base = context.cacheEnabled ? record.cached : record.truth;
  const modTimestamp = String(Math.floor(context.clock.nowMs() / 1000));
  context.store.writeService(record, { ...edit(base), modTimestamp });
  note(context, record, 'service-updated', who, what);
}

/** Records a change to a service, its tags or its schemas in the history. */
export function note(
  context: Context,
  record: ServiceRecord,
  kind: 'service-created' | 'service-updated' | 'service-removed',
  who: string,
  what: string,
): void {
  const { domain, project } = record.tenant;
  const { serviceId, truth: service } = record;
  context.history.record({ kind, cause: 'call', who, what, domain, project, serviceId, service });
}
