// What the last list of each service says about its type, and about copies that consumers do not get as they were
// written. An ordinary service has no entry.

import { isDeepStrictEqual } from 'node:util';
import type { Group } from '../../assemble.ts';
import { missingKeys } from '../../codec/consumer-view.ts';
import { decodeInstance, idOf, isParked, isServing, unpark } from './codec.ts';
import { isParkingAddress } from './endpoints.ts';
import { addressKey } from './entries.ts';
import { contentKeys, hasStamp } from './metadata-keys.ts';
import type { NacosInstance } from './wire.ts';

/**
 * `shared`: parked, and consumers get its address from another copy, with other content. `displaced`: parked behind an
 * instance that they do not get. `unhealthy`: persistent, and the health check of Nacos fails.
 */
type CopyState = 'disabled' | 'shared' | 'displaced' | 'unhealthy';

interface ServiceState {
  /** Set if the service is persistent. */
  readonly persistent: 'with-natives' | 'only-copies' | undefined;
  /** By the id of the copy. */
  readonly copies: ReadonlyMap<string, CopyState>;
}

export class ServiceStates {
  readonly #states = new Map<Group, ServiceState>();

  /** Returns whether the state has changed. */
  update(
    group: Group,
    instances: readonly NacosInstance[],
    ofTools: readonly NacosInstance[] = [],
  ): boolean {
    const before = this.#states.get(group);
    // Here they count as applications, although nacos-sync may have copied a stamp.
    const others = ofTools.map((each) => ({ ...each, metadata: {} }));
    const after = stateOf(others.length === 0 ? instances : [...instances, ...others]);
    if (after === undefined) this.#states.delete(group);
    else this.#states.set(group, after);
    return !isDeepStrictEqual(before, after);
  }

  get(group: Group): ServiceState | undefined {
    return this.#states.get(group);
  }
}

function stateOf(instances: readonly NacosInstance[]): ServiceState | undefined {
  const isOrdinary = (each: NacosInstance): boolean =>
    each.ephemeral && (isServing(each) || !hasStamp(each.metadata));
  if (instances.every(isOrdinary)) return undefined;
  const called = new Map(
    instances
      .filter((each) => isServing(each) && each.healthy)
      .map((each) => [addressKey(each), each]),
  );
  const copies = new Map<string, CopyState>();
  for (const each of instances) {
    const state = hasStamp(each.metadata) ? copyStateOf(each, called) : undefined;
    if (state !== undefined) copies.set(idOf(each), state);
  }
  if (instances.every(({ ephemeral }) => ephemeral)) {
    return copies.size === 0 ? undefined : { persistent: undefined, copies };
  }
  const areCopies = instances.every(({ metadata }) => hasStamp(metadata));
  return { persistent: areCopies ? 'only-copies' : 'with-natives', copies };
}

function copyStateOf(
  copy: NacosInstance,
  called: ReadonlyMap<string, NacosInstance>,
): CopyState | undefined {
  if ((copy.metadata[contentKeys.status] ?? 'UP') !== 'UP') return undefined;
  if (isParkingAddress(copy)) {
    if (!isParked(copy)) return undefined;
    const occupant = called.get(addressKey(unpark(copy)));
    if (occupant === undefined) return 'displaced';
    // An application that registers at both sites has said itself what consumers here should get.
    return hasStamp(occupant.metadata) && differ(copy, occupant) ? 'shared' : undefined;
  }
  if (!isServing(copy)) return 'disabled';
  return copy.healthy || copy.ephemeral ? undefined : 'unhealthy';
}

function differ(copy: NacosInstance, occupant: NacosInstance): boolean {
  const [wanted, seen] = [decodeInstance(copy), decodeInstance(occupant)];
  return (
    wanted.version !== seen.version || missingKeys(wanted.properties, seen.properties).length > 0
  );
}
