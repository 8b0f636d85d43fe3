// What we have written to each address. A server lists a write after half a second, and the other servers after two.
// Until then, the write counts and not the list.

import type { Clock } from '../../../support/clock.ts';
import { hash52 } from '../../../support/hash.ts';
import { RecentWrites } from '../../assemble.ts';
import { idOf, sameRegistration, sorted, stampIn } from './codec.ts';
import { locationKey, type Address, type NacosInstance, type ServiceLocation } from './wire.ts';

/** One list does not confirm a write, because another server may answer next. So every write counts for this long. */
const recentMs = 5_000;

type Target = ServiceLocation & Address;

interface Fingerprint {
  readonly hash: number;
  readonly epoch: number;
}

export class WriteHistory {
  /** By service, then by address. */
  readonly #recent: RecentWrites<NacosInstance>;
  /** The metadata that we last registered, however long ago, by `targetKey`. */
  readonly #registered = new Map<string, Fingerprint>();

  constructor(clock: Clock) {
    this.#recent = new RecentWrites(clock, recentMs);
  }

  recordRegistration(instance: NacosInstance): void {
    this.#recent.recordPut(locationKey(instance), exactAddress(instance), instance);
    this.#registered.set(targetKey(instance), fingerprintOf(instance));
  }

  recordRemoval(target: Target): void {
    this.#recent.recordDelete(locationKey(target), exactAddress(target));
    this.#registered.delete(targetKey(target));
  }

  /** Returns the list of a service, updated with the recent writes. */
  applyTo(location: ServiceLocation, listed: readonly NacosInstance[]): readonly NacosInstance[] {
    const writes = this.#recent.inGroup(locationKey(location));
    const result = listed.filter((each) => !writes.has(exactAddress(each)));
    for (const { value } of writes.values()) if (value !== undefined) result.push(value);
    return result;
  }

  /** Returns whether the list shows all recent writes that concern the copies `ids`. */
  areVisible(
    location: ServiceLocation,
    ids: ReadonlySet<string>,
    listed: readonly NacosInstance[],
  ): boolean {
    const concerns = (each?: NacosInstance): boolean => each !== undefined && ids.has(idOf(each));
    const byAddress = Map.groupBy(listed, exactAddress);
    for (const [address, { value: written }] of this.#recent.inGroup(locationKey(location))) {
      const found = byAddress.get(address)?.[0];
      if (!concerns(written) && !concerns(found)) continue;
      if (written === undefined || found === undefined || !sameRegistration(found, written)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the last recent registration with this id. */
  recentById(location: ServiceLocation, id: string): NacosInstance | undefined {
    let found: NacosInstance | undefined;
    for (const { value } of this.#recent.inGroup(locationKey(location)).values()) {
      if (value !== undefined && idOf(value) === id) found = value;
    }
    return found;
  }

  /** Returns whether something was recently registered or removed at this address. */
  isRecent(target: Target): boolean {
    return this.#recent.get(locationKey(target), exactAddress(target)) !== undefined;
  }

  /** Returns whether something was recently registered or removed in a service, by its `locationKey`. */
  hasRecentIn(key: string): boolean {
    return this.#recent.inGroup(key).size > 0;
  }

  /** Returns whether we have recently removed the copy `id` from this address, and not written it again. */
  isRemoved(location: ServiceLocation, address: Address, id: string): boolean {
    const write = this.#recent.get(locationKey(location), exactAddress(address));
    if (write === undefined || write.value !== undefined) return false;
    return this.recentById(location, id) === undefined;
  }

  /** Returns whether our last write to this address, however long ago, was a registration. */
  isRegistered(target: Target): boolean {
    return this.#registered.has(targetKey(target));
  }

  /** Returns whether the registry lists older metadata than we have written, which an operator's overlay causes. */
  isOverlaid(listed: NacosInstance): boolean {
    const written = this.#registered.get(targetKey(listed));
    const { hash, epoch } = fingerprintOf(listed);
    // With a higher epoch, another syncer of this site has written it.
    return written !== undefined && written.hash !== hash && written.epoch >= epoch;
  }
}

/** The address as Nacos compares it. */
function exactAddress({ ip, port }: Address): string {
  return `${ip}\n${port}`;
}

function targetKey(target: Target): string {
  return `${locationKey(target)}\n${exactAddress(target)}`;
}

function fingerprintOf(instance: NacosInstance): Fingerprint {
  return {
    hash: hash52(JSON.stringify(sorted(instance.metadata))),
    epoch: stampIn(instance)?.epoch ?? 0,
  };
}
