// Normalises instances as the server does, and compares them.

import {
  leaseSecondsOf,
  type HealthCheck,
  type Instance,
  type StringMap,
} from '../../../model/service.ts';
import { contentText, defaultHealthCheck } from '../../codec/instance-fields.ts';

/** Minimum values to which a 2.x server raises a health check (servicecenter.md §15). */
export interface HealthFloor {
  readonly interval: number;
  readonly times: number;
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
  // The same object, because copies share it.
  if (floor === undefined || (check.interval >= floor.interval && check.times >= floor.times))
    return check;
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
