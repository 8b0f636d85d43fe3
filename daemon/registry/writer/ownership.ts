// Decides whether an existing instance may be replaced or removed. Natives and the copies of other origins never may, and
// a copy from a newer epoch may not be replaced.

import type { Instance } from '../../model/service.ts';
import { readInstanceStamp, type InstanceStamp } from '../../model/stamp.ts';
import { failedAs, notOurs, type Failed } from '../write-failure.ts';

type Found = Pick<Instance, 'instanceId' | 'properties'> | undefined;

/** The existing instance. It has no stamp if an application registered it. */
export interface Existing {
  readonly instanceId: string;
  readonly stamp: InstanceStamp | undefined;
}

/** Returns why `copy` must not replace `found`; `undefined`: it may. Throws for a copy without a stamp. */
export function refusalToReplace(found: Found, copy: Instance): Failed | undefined {
  const stamp = stampOf(copy);
  const existing = found && existingOf(found);
  return existing && (checkOwner(existing, stamp) ?? checkEpoch(existing, stamp));
}

/** Returns why `found` must not be removed as a copy from `originCluster`; `undefined`: it may. */
export function refusalToRemove(found: Found, originCluster: string): Failed | undefined {
  return found && checkOwner(existingOf(found), { originCluster });
}

/** Throws for a copy without a stamp, which is a bug. */
export function stampOf(copy: Instance): InstanceStamp {
  const stamp = readInstanceStamp(copy.properties);
  if (stamp === undefined) throw new TypeError(`copy ${copy.instanceId} carries no stamp`);
  return stamp;
}

/**
 * Returns why the existing instance is not ours, if it is not. Without `originInstance`, every copy from the site is
 * ours.
 */
export function checkOwner(
  { instanceId, stamp }: Existing,
  ours: Pick<InstanceStamp, 'originCluster'> & Partial<InstanceStamp>,
): Failed | undefined {
  if (stamp === undefined) return notOurs(`${instanceId} was registered by an application`);
  const { originCluster, originInstance } = stamp;
  const isOurs =
    originCluster === ours.originCluster &&
    originInstance === (ours.originInstance ?? originInstance);
  return isOurs
    ? undefined
    : notOurs(`${instanceId} is the copy of ${originCluster}/${originInstance}`);
}

/** Whether a later leader, or a later run of this syncer, has written the copy since `epoch`. */
export function isWrittenAfter(
  stamp: InstanceStamp | undefined,
  epoch: number,
): stamp is InstanceStamp {
  return stamp !== undefined && stamp.epoch > epoch;
}

/** Rejects the replacement of a copy that a later epoch has written. */
export function checkEpoch(
  { instanceId, stamp }: Existing,
  ours: Pick<InstanceStamp, 'epoch'>,
): Failed | undefined {
  if (!isWrittenAfter(stamp, ours.epoch)) return undefined;
  return failedAs(
    'fenced',
    `${instanceId} was written in epoch ${stamp.epoch}, ours is ${ours.epoch}`,
  );
}

function existingOf({ instanceId, properties }: NonNullable<Found>): Existing {
  return { instanceId, stamp: readInstanceStamp(properties) };
}
