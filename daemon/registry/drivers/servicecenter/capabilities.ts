// Finds out what kind of server answers (servicecenter.md §3, §15).

import { objectOf } from '../../http/json.ts';
import type { SelfReplication } from '../../other-writers.ts';
import { badAnswer, type Result } from '../../result.ts';
import { codes, isRefusal, type ServiceCenterApi } from './api.ts';
import type { HealthFloor } from './content.ts';
import { isUnscoped } from './client.ts';
import type { Tenant } from './options.ts';
import { probeReplication } from './replication.ts';

export interface Capabilities {
  /** The version that the server reports. It is not enough to distinguish releases. */
  readonly version: string;
  /**
   * False if the cache is disabled. Then cached answers do not change for two minutes (§12), so
   * every read bypasses the cache.
   */
  readonly cache: boolean;
  readonly batchHeartbeat: '1.x' | '2.x' | 'unknown';
  readonly findWithoutVersion: 'refused' | 'accepted' | 'unknown';
  readonly healthFloor: HealthFloor | undefined;
  /** False if the server does not show its settings. Then it may raise health checks further. */
  readonly floorIsSure: boolean;
  /**
   * The lease that every instance gets, whatever it requests. `undefined` if there is none, or if
   * the server does not show it.
   */
  readonly ttlSeconds: number | undefined;
  readonly quota: { readonly services: number; readonly instances: number } | undefined;
  readonly rbac: boolean;
  /** Whether services can have blacklists and whitelists. */
  readonly accessLists: boolean;
  readonly replication: SelfReplication | undefined;
}

/** Without a setting, 2.x raises health checks to these values. */
const defaultFloor: HealthFloor = { interval: 5, times: 3 };
/** An id that no registry has, so that the probes find nothing. */
export const nobody = 'syncer-probe-of-nobody';

/**
 * Sends the probes. If the version call fails, returns its error, because nothing is known
 * without it.
 */
export async function findCapabilities(
  api: ServiceCenterApi,
  tenant: Tenant,
): Promise<Result<Capabilities>> {
  const version = await api.version();
  if (!version.ok) return version;
  const body = objectOf(version.value, 'version');
  const config = asObject(body.config);
  const quota = asObject(asObject(config.plugins).quota);
  // Batch find exists since 1.2.0.
  const find = await api.raw(tenant, 'POST', '/registry/instances/action?type=query', '{}');
  if (find.kind === 'refused' && [404, 405].includes(find.status)) {
    const detail = 'ServiceCenter 1.0 and 1.1 are not supported: update it to 1.2 or later';
    return { ok: false, error: badAnswer(detail) };
  }
  const batchHeartbeat = await probeHeartbeat(api, tenant);
  const findWithoutVersion = await probeFind(api, tenant);
  // An account that may use only some services is refused the find.
  const is2x = findWithoutVersion === 'accepted' || batchHeartbeat === '2.x';
  return {
    ok: true,
    value: {
      version: typeof body.version === 'string' ? body.version : 'unknown',
      cache: config.enableCache !== false,
      batchHeartbeat,
      findWithoutVersion,
      ...(await fetchLeaseSettings(api, is2x)),
      quota:
        typeof quota.service === 'number' && typeof quota.instance === 'number'
          ? { services: quota.service, instances: quota.instance }
          : undefined,
      rbac: config.enableRBAC === true,
      accessLists: (await probeAccessLists(api, tenant)) ?? !is2x,
      replication: is2x ? await probeReplication(api) : undefined,
    },
  };
}

/** Returns the capabilities as the findings of `RegistryFacts`. */
export function findingsOf(found: Capabilities): Record<string, string> {
  return {
    cache: found.cache ? 'on' : 'off: every read goes past it',
    'batch-heartbeat': found.batchHeartbeat,
    'find-without-version': found.findWithoutVersion,
    'health-check-floor':
      found.healthFloor === undefined
        ? 'none'
        : `${found.healthFloor.interval}/${found.healthFloor.times}`,
    'lease-of-all': found.ttlSeconds === undefined ? 'none known' : `${found.ttlSeconds} s`,
    quota:
      found.quota === undefined
        ? 'not said'
        : `${found.quota.services} services, ${found.quota.instances} instances`,
    rbac: found.rbac ? 'on' : 'off',
    ...(found.replication && { 'replicates-to': found.replication.peers.join(', ') || '?' }),
  };
}

/** Asks for the list of an unknown service. Returns `undefined` if the answer does not tell whether the route exists. */
async function probeAccessLists(
  api: ServiceCenterApi,
  tenant: Tenant,
): Promise<boolean | undefined> {
  const answer = await api.raw(tenant, 'GET', `/registry/microservices/${nobody}/rules`);
  if (isRefusal(answer, codes.serviceGone)) return true;
  return answer.kind === 'refused' && [404, 405].includes(answer.status) ? false : undefined;
}

/**
 * Sends a heartbeat for an unknown instance. 1.x refuses the batch, and 2.x answers with a list.
 * Nothing is renewed.
 */
async function probeHeartbeat(
  api: ServiceCenterApi,
  tenant: Tenant,
): Promise<Capabilities['batchHeartbeat']> {
  const pair = { serviceId: nobody, instanceId: nobody };
  const body = JSON.stringify({ instances: [pair] });
  const answer = await api.raw(tenant, 'PUT', '/registry/heartbeats', body);
  if (isRefusal(answer, codes.instanceGone)) return '1.x';
  const is2x = (answer.kind === 'ok' && answer.body !== undefined) || isUnscoped(answer);
  return is2x ? '2.x' : 'unknown';
}

/**
 * Sends a find without a version for an unknown service. 1.x refuses the parameters, and 2.x looks
 * for the service.
 */
async function probeFind(
  api: ServiceCenterApi,
  tenant: Tenant,
): Promise<Capabilities['findWithoutVersion']> {
  const query = `appId=${nobody}&serviceName=${nobody}`;
  const answer = await api.raw(tenant, 'GET', `/registry/instances?${query}`);
  if (isRefusal(answer, codes.invalid)) return 'refused';
  return isRefusal(answer, codes.serviceGone) || answer.kind === 'ok' ? 'accepted' : 'unknown';
}

/**
 * Returns what the server does to every lease. 1.x shows its environment to administrators (§8),
 * and 2.x its settings. Only 2.x raises health checks.
 */
async function fetchLeaseSettings(
  api: ServiceCenterApi,
  is2x: boolean,
): Promise<Pick<Capabilities, 'healthFloor' | 'floorIsSure' | 'ttlSeconds'>> {
  const home = { domain: 'default', project: 'default' };
  const option = is2x ? 'config' : 'env';
  const answer = await api.raw(home, 'GET', `/admin/dump?options=${option}`);
  const dump = asObject(answer.kind === 'ok' ? answer.body : undefined);
  const shown = is2x ? dump.appConf : dump.environments;
  const settings = asObject(shown);
  const ttl = Number(settings.INSTANCE_TTL ?? settings['registry.instance.ttl']);
  const floor = {
    interval: secondsIn(settings['registry.instance.minInterval']) ?? defaultFloor.interval,
    times: Number(settings['registry.instance.minTimes'] ?? defaultFloor.times),
  };
  return {
    healthFloor: is2x ? floor : undefined,
    floorIsSure: !is2x || shown !== undefined,
    ttlSeconds: ttl > 0 ? ttl : undefined,
  };
}

/** Returns the whole seconds of a duration as Go writes it (`1m30s`). */
function secondsIn(text: unknown): number | undefined {
  const seconds: Readonly<Record<string, number>> = { h: 3_600, m: 60, s: 1, ms: 0.001 };
  const parts = [...String(text).matchAll(/([\d.]+)(h|ms|m|s)/g)];
  if (parts.length === 0) return undefined;
  return Math.floor(
    parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (seconds[unit] ?? 0), 0),
  );
}

function asObject(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}
