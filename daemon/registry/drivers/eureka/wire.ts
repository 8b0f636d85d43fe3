// Parses Eureka's JSON (docs/protocols/eureka.md, "API"). Missing fields get defaults. A wrong format throws an
// `AnswerError` that names the place.

import type { StringMap } from '../../../model/service.ts';
import { mapKeys } from '../../../model/string-map.ts';
import { stringifiedMapIn, AnswerError, objectOf, positive, type Json } from '../../http/json.ts';

export type EurekaStatus = 'UP' | 'DOWN' | 'STARTING' | 'OUT_OF_SERVICE' | 'UNKNOWN';

export interface EurekaPort {
  readonly number: number;
  /** False if consumers must not call it. */
  readonly enabled: boolean;
}

/** An instance as a Eureka server stores it. */
export interface EurekaInstance {
  /** In upper case, as the server stores it. */
  readonly app: string;
  readonly id: string;
  readonly hostName: string;
  readonly ipAddr: string;
  /** The status in lists, which includes an operator's override. */
  readonly status: EurekaStatus;
  /** The override itself, or `UNKNOWN` if there is none. */
  readonly overridden: EurekaStatus;
  readonly port: EurekaPort;
  readonly securePort: EurekaPort;
  readonly vip: string;
  readonly secureVip: string;
  readonly homePageUrl: string;
  readonly statusPageUrl: string;
  readonly healthCheckUrl: string;
  readonly secureHealthCheckUrl: string;
  readonly countryId: string;
  readonly appGroup: string;
  readonly asg: string;
  readonly dataCenter: { readonly name: string; readonly metadata: StringMap };
  readonly renewalSeconds: number;
  readonly durationSeconds: number;
  readonly metadata: StringMap;
  /** The server keeps the registration with the higher number. */
  readonly lastDirty: number;
  /**
   * When the server accepted this registration, by its own clock. `undefined` if it does not say.
   */
  readonly registeredMs?: number | undefined;
  /** When it was last renewed or registered, by the server's clock. */
  readonly renewedMs?: number | undefined;
  /**
   * It was removed while its lease was valid, so by its application and not by the server
   * (`Lease.isExpired`).
   */
  readonly cancelled?: boolean;
}

/** One entry of the delta. */
export interface DeltaEntry {
  readonly action: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly instance: EurekaInstance;
}

/** An answer of `/apps` or `/apps/delta`. In both, `hash` is that of the whole registry. */
export interface Listing {
  readonly hash: string;
  readonly entries: readonly DeltaEntry[];
}

/** The server's defaults for a registration without a lease. */
const defaultLease = { renewalSeconds: 30, durationSeconds: 90 } as const;

const statuses = new Set<string>(['UP', 'DOWN', 'STARTING', 'OUT_OF_SERVICE', 'UNKNOWN']);

/** Parses an answer of `/apps` or `/apps/delta`. */
export function decodeListing(body: unknown): Listing {
  const applications = objectOf(objectOf(body, 'answer').applications, 'applications');
  const hash = applications.apps__hashcode;
  if (typeof hash !== 'string') throw new AnswerError('applications: no apps__hashcode');
  const entries: DeltaEntry[] = [];
  for (const value of listOf(applications.application)) {
    for (const each of listOf(objectOf(value, 'application').instance)) {
      const action = objectOf(each, 'instance').actionType;
      entries.push({
        action: action === 'DELETED' || action === 'MODIFIED' ? action : 'ADDED',
        instance: decodeInstance(each),
      });
    }
  }
  return { hash, entries };
}

/** Parses an answer of `/apps/{app}`. */
export function decodeApplication(body: unknown): readonly EurekaInstance[] {
  const application = objectOf(objectOf(body, 'answer').application, 'application');
  return listOf(application.instance).map(decodeInstance);
}

/** Parses an answer of `/apps/{app}/{id}`. */
export function decodeSingle(body: unknown): EurekaInstance {
  return decodeInstance(objectOf(body, 'answer').instance);
}

function decodeInstance(value: unknown): EurekaInstance {
  const json = objectOf(value, 'instance');
  const app = text(json, 'app').toUpperCase();
  const hostName = text(json, 'hostName');
  const lease = json.leaseInfo === undefined ? {} : objectOf(json.leaseInfo, 'leaseInfo');
  const dataCenterInfo =
    json.dataCenterInfo === undefined ? {} : objectOf(json.dataCenterInfo, 'dataCenterInfo');
  const dataCenter = {
    name: text(dataCenterInfo, 'name'),
    metadata: mapOf(dataCenterInfo.metadata, 'dataCenterInfo.metadata'),
  };
  // Like `InstanceInfo.getId`: an instance at Amazon without an id has the id of its machine.
  const machine = dataCenter.name === 'Amazon' ? dataCenter.metadata['instance-id'] : undefined;
  const id = [text(json, 'instanceId'), machine, hostName].find(Boolean) ?? '';
  if (app === '' || id === '') throw new AnswerError('instance without app or id');
  return {
    app,
    id,
    hostName,
    ipAddr: text(json, 'ipAddr'),
    status: statusOf(json.status),
    overridden: statusOf(json.overriddenStatus ?? json.overriddenstatus),
    port: portOf(json.port),
    securePort: portOf(json.securePort),
    vip: text(json, 'vipAddress'),
    secureVip: text(json, 'secureVipAddress'),
    homePageUrl: text(json, 'homePageUrl'),
    statusPageUrl: text(json, 'statusPageUrl'),
    healthCheckUrl: text(json, 'healthCheckUrl'),
    secureHealthCheckUrl: text(json, 'secureHealthCheckUrl'),
    countryId: text(json, 'countryId'),
    appGroup: text(json, 'appGroupName'),
    asg: text(json, 'asgName'),
    dataCenter,
    renewalSeconds: positive(lease.renewalIntervalInSecs) ?? defaultLease.renewalSeconds,
    durationSeconds: positive(lease.durationInSecs) ?? defaultLease.durationSeconds,
    metadata: mapOf(json.metadata, 'metadata'),
    lastDirty: Number(json.lastDirtyTimestamp ?? 0) || 0,
    registeredMs: positive(lease.registrationTimestamp),
    renewedMs: renewedMsOf(lease),
    ...(wasCancelled(lease) ? { cancelled: true } : {}),
  };
}

/** A renewal stores a time that is one lease ahead (`Lease.renew`). A registration does not. */
function renewedMsOf(lease: Json): number | undefined {
  const storedMs = positive(lease.lastRenewalTimestamp);
  if (storedMs === undefined || storedMs === positive(lease.registrationTimestamp)) return storedMs;
  return storedMs - 1_000 * (positive(lease.durationInSecs) ?? defaultLease.durationSeconds);
}

function wasCancelled(lease: Json): boolean {
  const endedMs = positive(lease.evictionTimestamp);
  const renewedMs = positive(lease.lastRenewalTimestamp);
  const leaseSeconds = positive(lease.durationInSecs);
  if (endedMs === undefined || renewedMs === undefined || leaseSeconds === undefined) return false;
  return endedMs <= renewedMs + leaseSeconds * 1_000;
}

export function encodeRegistration(instance: EurekaInstance): string {
  const optional = (value: string): string | undefined => (value === '' ? undefined : value);
  return JSON.stringify({
    instance: {
      instanceId: instance.id,
      hostName: instance.hostName,
      app: instance.app,
      ipAddr: instance.ipAddr,
      status: instance.status,
      // Without it, some servers can no longer list any instance (Netflix/eureka#1541).
      overriddenstatus: 'UNKNOWN',
      port: portJson(instance.port),
      securePort: portJson(instance.securePort),
      vipAddress: optional(instance.vip),
      secureVipAddress: optional(instance.secureVip),
      homePageUrl: optional(instance.homePageUrl),
      statusPageUrl: optional(instance.statusPageUrl),
      healthCheckUrl: optional(instance.healthCheckUrl),
      secureHealthCheckUrl: optional(instance.secureHealthCheckUrl),
      countryId: optional(instance.countryId),
      appGroupName: optional(instance.appGroup),
      asgName: optional(instance.asg),
      // The class for Amazon requires the data of a machine there, which copies lack.
      dataCenterInfo: {
        '@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo',
        name: 'MyOwn',
      },
      leaseInfo: {
        renewalIntervalInSecs: instance.renewalSeconds,
        durationInSecs: instance.durationSeconds,
      },
      metadata: instance.metadata,
      lastDirtyTimestamp: String(instance.lastDirty),
    },
  });
}

/**
 * Returns the hash that a server computes from its statuses, such as `UP_14_UNKNOWN_2_`. It is
 * empty for an empty registry.
 */
export function hashOf(counts: ReadonlyMap<EurekaStatus, number>): string {
  return [...counts]
    .filter(([, count]) => count > 0)
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([status, count]) => `${status}_${count}_`)
    .join('');
}

/** Returns the hash that a server computes for a list of these instances. */
export function hashOfAll(instances: readonly EurekaInstance[]): string {
  const counts = new Map<EurekaStatus, number>();
  for (const { status } of instances) counts.set(status, (counts.get(status) ?? 0) + 1);
  return hashOf(counts);
}

/** Returns what identifies an instance in a Eureka, and in stored markers. */
export function keyOf({ app, id }: Pick<EurekaInstance, 'app' | 'id'>): string {
  return `${app}/${id}`;
}

function portOf(value: unknown): EurekaPort {
  const { $: port, '@enabled': enabled } = (value ?? {}) as Json;
  const number = Number(port);
  const valid = Number.isInteger(number) && number > 0 && number < 65_536;
  return { number: valid ? number : 0, enabled: valid && String(enabled) === 'true' };
}

function portJson({ number, enabled }: EurekaPort): Json {
  return { $: number, '@enabled': String(enabled) };
}

function statusOf(value: unknown): EurekaStatus {
  return typeof value === 'string' && statuses.has(value) ? (value as EurekaStatus) : 'UNKNOWN';
}

/** Older servers return a list with a single element as that element. */
function listOf(value: unknown): readonly unknown[] {
  if (value === undefined || value === null) return [];
  return Array.isArray(value) ? (value as readonly unknown[]) : [value];
}

function text(json: Json, key: string): string {
  const value = json[key];
  if (value === undefined || value === null) return '';
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  throw new AnswerError(`${key} is no text`);
}

/** The server's own serialiser marks an empty map with `@class`. */
function mapOf(value: unknown, what: string): StringMap {
  const map = stringifiedMapIn(value, what);
  return '@class' in map ? mapKeys(map, (key) => (key === '@class' ? undefined : key)) : map;
}
