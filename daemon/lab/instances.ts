// Registers, renews, changes and removes instances (servicecenter.md §5, §6).

import { randomUUID } from 'node:crypto';
import type { InstanceBody } from './bodies.ts';
import type { DataCenter, HealthCheck, Instance, Tenant } from './content.ts';
import { nonEmptyList, nonEmptyMap, textOr, withoutEmpty } from './content.ts';
import type { Context } from './context.ts';
import { ApiError, invalid } from './errors.ts';
import {
  checkFields,
  checkModeRule,
  checkNumber,
  checkString,
  checkUrlRule,
  dataCenterRules,
  instanceIdRule,
  instanceRules,
  serviceIdRule,
  statusRule,
} from './fields.ts';
import type { HistoryCause } from './history.ts';
import type { InstanceRecord, ServiceRecord } from './store.ts';

const noInstance = (detail: string): ApiError => new ApiError(400017, detail);
/** The minimum length of a lease (§5). */
const minTtlMs = 2_000;
const maxInt32 = 2 ** 31 - 1;

/** The result for one instance of a batch heartbeat. Only 2.x sends it to the client. */
export interface HeartbeatResult {
  readonly serviceId: string;
  readonly instanceId: string;
  readonly errMessage?: string;
}

/**
 * Registers an instance and returns its id. If an instance with this id exists, only renews its lease
 * and ignores the new content. Throws 400001, 400012 (no such service), 400100 (quota).
 */
export function registerInstance(
  context: Context,
  tenant: Tenant,
  serviceId: string,
  body: InstanceBody,
  who: string,
): string {
  checkInstance(serviceId, body);
  const ownId = body.instanceId ?? '';
  const existing = ownId === '' ? undefined : context.store.instance(tenant, serviceId, ownId);
  if (existing !== undefined) {
    renew(context, existing, who);
    return ownId;
  }
  const service = context.store.service(tenant, serviceId);
  if (service === undefined) throw new ApiError(400012, "Invalid 'serviceID' in request body.");
  const healthCheck = readHealthCheck(context, body.healthCheck);
  context.quotas.applyInstances(service.tenant, 1);

  const nowSeconds = String(Math.floor(context.clock.nowMs() / 1000));
  const instanceId = ownId === '' ? randomUUID().replaceAll('-', '') : ownId;
  const instance: Instance = withoutEmpty<Instance>({
    instanceId,
    serviceId,
    endpoints: nonEmptyList(body.endpoints),
    hostName: body.hostName ?? '',
    status: textOr(body.status, 'UP'),
    properties: nonEmptyMap(body.properties),
    healthCheck,
    timestamp: nowSeconds,
    modTimestamp: nowSeconds,
    dataCenterInfo: body.dataCenterInfo
      ? withoutEmpty<DataCenter>({
          name: body.dataCenterInfo.name,
          region: body.dataCenterInfo.region,
          availableZone: body.dataCenterInfo.availableZone,
        })
      : undefined,
    version: service.version,
  });
  addInstance(context, service, instance, who);
  return instanceId;
}

function addInstance(
  context: Context,
  service: ServiceRecord,
  instance: Instance,
  who: string,
): void {
  const { interval, times = 0 } = instance.healthCheck;
  const ttlMs = Math.max(minTtlMs, interval * (times + 1) * 1000);
  const record = {
    service,
    instanceId: instance.instanceId,
    truth: instance,
    cached: instance,
    rev: context.store.nextRevision(),
    renewals: 0,
    lastRenewedBy: who,
  } as InstanceRecord;
  record.lease = context.leases.grant(record, ttlMs);
  context.store.addInstance(record);
  publish(context, record, 'CREATE', 'call', who, 'POST instance');
}

/** Removes an instance and its lease. Does nothing if it was already removed. */
export function removeInstance(
  context: Context,
  record: InstanceRecord,
  cause: HistoryCause,
  who: string,
): void {
  context.leases.revoke(record.lease);
  if (!context.store.removeInstance(record)) return;
  publish(context, record, 'DELETE', cause, who, cause === 'call' ? 'DELETE instance' : cause);
}

/** Removes the instance with exactly this id. Throws 400017 if it does not exist. */
export function unregisterInstance(
  context: Context,
  tenant: Tenant,
  serviceId: string,
  instanceId: string,
  who: string,
): void {
  checkIds(serviceId, instanceId);
  const record = context.store.instance(tenant, serviceId, instanceId);
  if (record === undefined) throw noInstance("Instance's leaseId not exist.");
  removeInstance(context, record, 'call', who);
}

function renew(context: Context, record: InstanceRecord, who: string): void {
  context.leases.renew(record.lease);
  record.renewals += 1;
  record.lastRenewedBy = who;
}

/** Renews the lease of one instance. Throws 400017 if it does not exist. */
export function heartbeat(
  context: Context,
  tenant: Tenant,
  serviceId: string,
  instanceId: string,
  who: string,
): void {
  checkIds(serviceId, instanceId);
  const record = context.store.instance(tenant, serviceId, instanceId);
  if (record === undefined) throw noInstance('leaseId not exist, instance not exist');
  renew(context, record, who);
}

/** Renews the instances that exist. Returns a result for each pair. Throws 400001 for an empty list. */
export function heartbeatBatch(
  context: Context,
  tenant: Tenant,
  pairs: readonly {
    serviceId?: string | null | undefined;
    instanceId?: string | null | undefined;
  }[],
  who: string,
): readonly HeartbeatResult[] {
  if (pairs.length === 0) throw invalid('Request format invalid.');
  return pairs.map((pair) => {
    const serviceId = pair.serviceId ?? '';
    const instanceId = pair.instanceId ?? '';
    const record = context.store.instance(tenant, serviceId, instanceId);
    if (record === undefined) {
      return { serviceId, instanceId, errMessage: 'leaseId not exist, instance not exist' };
    }
    renew(context, record, who);
    return { serviceId, instanceId };
  });
}

/** Sets the status. Does not renew the lease. Changes the revision even if the status stays the same. */
export function setStatus(
  context: Context,
  tenant: Tenant,
  serviceId: string,
  instanceId: string,
  status: string,
  who: string,
): void {
  checkIds(serviceId, instanceId);
  checkString('UpdateInstanceStatusRequest.Status', status, statusRule);
  change(context, tenant, serviceId, instanceId, who, 'PUT status', (old) => ({ ...old, status }));
}

/** Replaces the properties. Does not renew the lease. */
export function setInstanceProperties(
  context: Context,
  tenant: Tenant,
  serviceId: string,
  instanceId: string,
  properties: Readonly<Record<string, string>> | null | undefined,
  who: string,
): void {
  checkIds(serviceId, instanceId);
  const map = nonEmptyMap(properties);
  change(context, tenant, serviceId, instanceId, who, 'PUT properties', (old) =>
    withoutEmpty<Instance>({ ...old, properties: map }),
  );
}

/**
 * Changes an instance. Like a real server, it edits the cached copy, so fields that the cache has lost
 * are then lost from the data too (§10).
 */
function change(
  context: Context,
  tenant: Tenant,
  serviceId: string,
  instanceId: string,
  who: string,
  what: string,
  edit: (old: Instance) => Instance,
): void {
  const record = context.store.instance(tenant, serviceId, instanceId);
  if (record === undefined) throw noInstance('Service instance does not exist.');
  const modTimestamp = String(Math.floor(context.clock.nowMs() / 1000));
  const base = context.cacheEnabled ? record.cached : record.truth;
  context.store.writeInstance(record, { ...edit(base), modTimestamp });
  publish(context, record, 'UPDATE', 'call', who, what);
}

function publish(
  context: Context,
  record: InstanceRecord,
  action: 'CREATE' | 'UPDATE' | 'DELETE',
  cause: HistoryCause,
  who: string,
  what: string,
): void {
  const { tenant } = record.service;
  const kinds = { CREATE: 'registered', UPDATE: 'updated', DELETE: 'removed' } as const;
  context.history.record({
    kind: `instance-${kinds[action]}`,
    cause,
    who,
    what,
    domain: tenant.domain,
    project: tenant.project,
    serviceId: record.service.serviceId,
    instanceId: record.instanceId,
    instance: record.truth,
  });
  context.events.instance({ action, record, instance: record.truth });
}

function checkIds(serviceId: string, instanceId: string): void {
  checkString('HeartbeatRequest.ServiceId', serviceId, serviceIdRule);
  checkString('HeartbeatRequest.InstanceId', instanceId, instanceIdRule);
}

function checkInstance(serviceId: string, body: InstanceBody): void {
  checkString('MicroServiceInstance.ServiceId', serviceId, serviceIdRule);
  checkFields('MicroServiceInstance', body, instanceRules);
  const check = body.healthCheck;
  if (check !== undefined && check !== null) {
    checkString('HealthCheck.Mode', check.mode, checkModeRule);
    checkNumber('HealthCheck.Port', check.port ?? 0, 0, 65_535);
    checkNumber('HealthCheck.Interval', check.interval ?? 0, 1, maxInt32);
    checkNumber('HealthCheck.Times', check.times ?? 0, -maxInt32, maxInt32);
    checkString('HealthCheck.Url', check.url, checkUrlRule);
  }
  if (body.dataCenterInfo !== undefined && body.dataCenterInfo !== null) {
    checkFields('DataCenterInfo', body.dataCenterInfo, dataCenterRules);
  }
}

/**
 * Returns the health check that the server stores. Without one, and for `pull`, it is every 30 s with
 * 3 misses allowed. 2.x raises other checks to at least 5 s and 3 misses (§5, §15).
 */
function readHealthCheck(context: Context, body: InstanceBody['healthCheck']): HealthCheck {
  if (body === undefined || body === null) return { mode: 'push', interval: 30, times: 3 };
  let interval = body.interval ?? 0;
  let times = body.times ?? 0;
  if (body.mode === 'pull') [interval, times] = [30, 3];
  if (interval * (times + 1) <= 0 || interval * (times + 1) > maxInt32) {
    throw invalid("Invalid 'healthCheck' settings in request body.");
  }
  if (context.dialect === '2.x' && body.mode !== 'pull') {
    interval = Math.max(5, interval);
    times = Math.max(3, times);
  }
  const port = body.port ?? 0;
  return {
    mode: body.mode ?? '',
    interval,
    ...(times === 0 ? {} : { times }),
    ...(port === 0 ? {} : { port }),
    ...(body.url ? { url: body.url } : {}),
  };
}
