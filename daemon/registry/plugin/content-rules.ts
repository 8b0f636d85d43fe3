// What a registry changes in the instances that it stores. The rules are data, because the syncer applies them to every
// instance in its own thread, and cannot wait for that of the driver.

import type { Instance, InstanceStatus } from '../../model/service.ts';
import { lossesBetween } from '../codec/field-rows.ts';
import type { Loss } from '../driver.ts';

/** An empty object means that the registry stores everything unchanged. */
export interface ContentRules {
  /** Fields that come back empty. */
  readonly drops?:
    | readonly ('hostName' | 'healthCheck' | 'dataCenterInfo' | 'properties')[]
    | undefined;
  /** The statuses that the registry knows. Others come back as `otherStatus`. */
  readonly statuses?: readonly InstanceStatus[] | undefined;
  /** One of `statuses`. The default is `DOWN`. */
  readonly otherStatus?: InstanceStatus | undefined;
  /** Shortest interval of a health check. Shorter ones come back as this one. */
  readonly shortestIntervalSeconds?: number | undefined;
}

/** Returns `instance` as a registry with these rules would return it. Idempotent. */
export function applyContentRules(instance: Instance, rules: ContentRules): Instance {
  const { drops = [], statuses, shortestIntervalSeconds = 0 } = rules;
  const { healthCheck: check } = instance;
  const short = check !== undefined && check.interval < shortestIntervalSeconds;
  const held = statuses === undefined || statuses.includes(instance.status);
  if (drops.length === 0 && held && !short) return instance;
  return {
    ...instance,
    ...(held ? {} : { status: rules.otherStatus ?? 'DOWN' }),
    ...(short ? { healthCheck: { ...check, interval: shortestIntervalSeconds } } : {}),
    ...(drops.includes('hostName') ? { hostName: '' } : {}),
    ...(drops.includes('healthCheck') ? { healthCheck: undefined } : {}),
    ...(drops.includes('dataCenterInfo') ? { dataCenterInfo: undefined } : {}),
    // Every driver keeps the stamp, because a copy without one would count as native.
    ...(drops.includes('properties') ? { properties: stampsOf(instance) } : {}),
  };
}

/** Returns what a copy loses. Its health check does not count, because we chose it. */
export function lossesByRules(copy: Instance, rules: ContentRules): readonly Loss[] {
  const fields = [...(rules.drops ?? []), 'status' as const].filter(
    (each) => each !== 'healthCheck',
  );
  const rows = fields.map((field) => ({ field, survival: 'bounded' as const, where: '' }));
  return lossesBetween('instance', rows, copy, applyContentRules(copy, rules));
}

function stampsOf({ properties }: Instance): Instance['properties'] {
  return Object.fromEntries(
    Object.entries(properties).filter(([name]) => name.startsWith('syncer-')),
  );
}
