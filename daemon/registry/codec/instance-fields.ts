// Converts parts of an instance to text, for registries that keep them in metadata. `contentText` converts a whole
// instance, for comparisons.

import type {
  DataCenterInfo,
  HealthCheck,
  Instance,
  InstanceStatus,
  StringMap,
} from '../../model/service.ts';

/** Identifies an instance in its registry. An instance id is only unique within its service. */
export function instanceKey({
  serviceId,
  instanceId,
}: Pick<Instance, 'serviceId' | 'instanceId'>): string {
  return `${serviceId}/${instanceId}`;
}

/** The statuses of the common model. */
export const statuses: ReadonlySet<string> = new Set<InstanceStatus>([
  'UP',
  'DOWN',
  'STARTING',
  'OUTOFSERVICE',
  'TESTING',
]);

/** A lease of 120 s. */
export const defaultHealthCheck: HealthCheck = Object.freeze({
  mode: 'push',
  port: 0,
  interval: 30,
  times: 3,
  url: '',
});

/** Returns a lease as a push check, so that interval × (times + 1) is its length. */
export function healthOfLease(renewalSeconds: number, leaseSeconds: number): HealthCheck {
  const times = leaseSeconds / renewalSeconds - 1;
  const isWhole = Number.isInteger(times) && times >= 0;
  return {
    mode: 'push',
    port: 0,
    url: '',
    interval: isWhole ? renewalSeconds : leaseSeconds,
    times: isWhole ? times : 0,
  };
}

/** Returns a string such as `push/0/30/3/`. */
export function healthText({ mode, port, interval, times, url }: HealthCheck): string {
  return `${mode}/${port}/${interval}/${times}/${url}`;
}

/** Reads a text of `healthText`; `undefined` for anything else. */
export function healthFrom(text: string | undefined): HealthCheck | undefined {
  const match = /^(push|pull)\/(\d{1,9})\/(\d{1,9})\/(\d{1,9})\/([\s\S]*)$/.exec(text ?? '');
  if (match === null) return undefined;
  const [, mode, port, interval, times, url = ''] = match;
  return {
    mode: mode === 'pull' ? 'pull' : 'push',
    port: Number(port),
    interval: Number(interval),
    times: Number(times),
    url,
  };
}

/** Returns what `dataCenterFrom` reads. */
export function dataCenterText({ name, region, availableZone }: DataCenterInfo): string {
  return JSON.stringify([name, region, availableZone]);
}

/** Reads a text of `dataCenterText`; `undefined` for anything else. */
export function dataCenterFrom(text: string | undefined): DataCenterInfo | undefined {
  const [name, region, availableZone] = listIn(text) ?? [];
  return name === undefined || region === undefined || availableZone === undefined
    ? undefined
    : { name, region, availableZone };
}

/** Returns a list of texts written as JSON; `undefined` for anything else. */
export function listIn(text: string | undefined): readonly string[] | undefined {
  if (text === undefined) return undefined;
  try {
    const value: unknown = JSON.parse(text);
    const isList = Array.isArray(value) && value.every((each) => typeof each === 'string');
    return isList ? value : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Marks a copy that an earlier version registered differently. It then differs from the wanted copy, and is written
 * again.
 */
export const outdated: StringMap = Object.freeze({ 'syncer-outdated': 'true' });

/** Returns everything in an instance as one text: equal texts, equal content. */
export function contentText(instance: Instance): string {
  const { endpoints, hostName, status, properties, healthCheck, dataCenterInfo, version } =
    instance;
  const sorted = Object.keys(properties)
    .sort()
    .map((key) => [key, properties[key]]);
  const place = dataCenterInfo === undefined ? '' : dataCenterText(dataCenterInfo);
  const health = healthCheck === undefined ? '' : healthText(healthCheck);
  return JSON.stringify([endpoints, hostName, status, sorted, health, place, version]);
}

/** Compares two instances field by field, without the ids and the version, which the registry sets. */
export function hasSameContent(left: Instance, right: Instance): boolean {
  return (
    left.status === right.status &&
    left.hostName === right.hostName &&
    hasSameEndpoints(left, right) &&
    hasSameValues(left.properties, right.properties) &&
    hasSameValues(left.healthCheck, right.healthCheck) &&
    hasSameValues(left.dataCenterInfo, right.dataCenterInfo)
  );
}

export function hasSameEndpoints(
  { endpoints: left }: Pick<Instance, 'endpoints'>,
  { endpoints: right }: Pick<Instance, 'endpoints'>,
): boolean {
  return left.length === right.length && left.every((each, index) => each === right[index]);
}

function hasSameValues(left: object | undefined, right: object | undefined): boolean {
  if (left === undefined || right === undefined) return left === right;
  const keys = Object.keys(left);
  const [one, other] = [left, right] as readonly Readonly<Record<string, unknown>>[];
  return (
    keys.length === Object.keys(right).length &&
    keys.every((key) => Object.hasOwn(right, key) && one?.[key] === other?.[key])
  );
}
