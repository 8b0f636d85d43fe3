// Compares content. An instance or a service has one hash, which does not depend on the order of
// maps.

import {
  leaseSecondsOf,
  type HealthCheck,
  type Instance,
  type Service,
  type StringMap,
} from '../../../model/service.ts';
import { hash52 } from '../../../support/hash.ts';
import { contentText, defaultHealthCheck } from '../../codec/instance-fields.ts';
import type { ListedService } from './wire.ts';

/** Minimum values to which a 2.x server raises a health check (servicecenter.md §15). */
export interface HealthFloor {
  readonly interval: number;
  readonly times: number;
}

/** The same list is compared many times, and its entries never change, so the hashes are kept. */
const listedHashes = new WeakMap<ListedService, number>();

/** Returns a hash of the content that the service list shows. */
export function listedServiceHash(service: ListedService): number {
  let known = listedHashes.get(service);
  if (known === undefined) listedHashes.set(service, (known = hashListed(service)));
  return known;
}

function hashListed(service: ListedService): number {
  const { properties, paths, framework, ...rest } = service;
  return hash52(
    JSON.stringify([
      Object.entries(rest).sort(([left], [right]) => (left < right ? -1 : 1)),
      sorted(properties),
      paths.map(({ path, property }) => [path, sorted(property)]),
      framework === undefined ? [] : [framework.name, framework.version],
    ]),
  );
}

/** Returns a hash of a service's tags and schemas. */
export function detailsHash(details: Pick<Service, 'tags' | 'schemas'>): number {
  const schemas = details.schemas.map(({ id, summary, text }) => [id, summary, text ?? null]);
  return hash52(JSON.stringify([sorted(details.tags), schemas]));
}

/**
 * Returns `instance` as the registry returns it (servicecenter.md §5, §16, minimum values §15).
 * `ttlSeconds` is the lease that the registry gives to all instances. A request for a longer one
 * has no effect.
 */
export function normaliseInstance(
  instance: Instance,
  floor: HealthFloor | undefined,
  ttlSeconds?: number,
): Instance {
  const healthCheck = normaliseHealth(instance.healthCheck, floor);
  if (ttlSeconds === undefined || leaseSecondsOf({ healthCheck }) <= ttlSeconds) {
    return healthCheck === instance.healthCheck ? instance : { ...instance, healthCheck };
  }
  const interval = Math.max(1, Math.floor(ttlSeconds / 3));
  return { ...instance, healthCheck: { ...defaultHealthCheck, interval, times: 2 } };
}

function normaliseHealth(
  check: HealthCheck | undefined,
  floor: HealthFloor | undefined,
): HealthCheck {
  if (check === undefined) return defaultHealthCheck;
  if (check.mode === 'pull') return { ...check, interval: 30, times: 3 };
  if (floor === undefined) return check;
  return {
    ...check,
    interval: Math.max(check.interval, floor.interval),
    times: Math.max(check.times, floor.times),
  };
}

/** The parts in which two normalised instances differ. */
export interface InstanceDifference {
  readonly status: boolean;
  readonly properties: boolean;
  /** Endpoints, host name, health check or data centre. No call can change these (§5). */
  readonly rest: boolean;
}

/** Compares two normalised instances. Ignores `version`, because the registry sets it. */
export function compareInstances(left: Instance, right: Instance): InstanceDifference {
  const { status, properties, version } = left;
  return {
    status: status !== right.status,
    properties: !equalMaps(properties, right.properties),
    rest: contentText(left) !== contentText({ ...right, status, properties, version }),
  };
}

export function equalMaps(left: StringMap, right: StringMap): boolean {
  return JSON.stringify(sorted(left)) === JSON.stringify(sorted(right));
}

function sorted(values: StringMap): readonly string[] {
  const parts: string[] = [];
  for (const key of Object.keys(values).sort()) parts.push(key, values[key] ?? '');
  return parts;
}
