// The status of a copy that is not to be called. At a ServiceCenter that is DOWN, because some frameworks cannot read the
// other words, or call such instances (model/frameworks.ts). Pure.

import { serviceCenterKind } from '../../model/frameworks.ts';
import type { InstanceStatus } from '../../model/service.ts';

/** Returns the status with which the syncer takes a copy out of service at this kind of registry. */
export function outOfServiceAt(kind: string): InstanceStatus {
  return kind === serviceCenterKind ? 'DOWN' : 'OUTOFSERVICE';
}

/**
 * Whether the frameworks at this kind of registry pass over an instance that is not up. At a Consul, Spring Cloud also calls
 * instances with a critical check, unless `query-passing` is set.
 */
export function heedsStatus(kind: string): boolean {
  return kind !== serviceCenterKind && kind !== 'consul';
}

/** Returns the status for the copy of an instance. `from` and `to` are kinds of registries. */
export function copiedStatus(status: InstanceStatus, to: string): InstanceStatus {
  const isUnread = status === 'OUTOFSERVICE' || status === 'STARTING';
  return to === serviceCenterKind && isUnread ? 'DOWN' : status;
}
