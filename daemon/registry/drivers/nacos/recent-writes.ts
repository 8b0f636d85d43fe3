// Remembers what we wrote a moment ago, and a hash of it for longer. A server's lists show it after half a second, and
// those of the other servers after two. Until then, this memory counts.

import type { Clock } from '../../../support/clock.ts';
import { hash52 } from '../../../support/hash.ts';
import { idOf, sameRegistration, sorted, stampIn } from './codec.ts';
import { sameAddress } from './endpoints.ts';
import type { Address, NacosInstance, ServiceLocation } from './wire.ts';

/**
 * After this time, the lists count, even if they lack a write. With a higher value, our own memory
 * is trusted longer.
 */
const keptMs = 5_000;

interface Write {
  readonly address: Address;
  /** `undefined` if it was removed. */
  readonly instance: NacosInstance | undefined;
  readonly atMs: number;
}

export interface RecentWrites {
  registered(instance: NacosInstance): void;
  removed(target: ServiceLocation & Address): void;
  /** Returns the list of a service, updated with recent writes. */
  over(location: ServiceLocation, listed: readonly NacosInstance[]): readonly NacosInstance[];
  /**
   * Returns whether the list contains all recent writes that concern the copies `ids`. It would never contain all writes to a
   * service that keeps changing.
   */
  shownBy(
    location: ServiceLocation,
    ids: ReadonlySet<string>,
    listed: readonly NacosInstance[],
  ): boolean;
  /**
   * Returns whether the registry shows something older at this address than we have written. An
   * operator has then edited a copy there, and Nacos shows that metadata whoever has the address.
   */
  isOverlaid(there: NacosInstance): boolean;
  /** Returns whether something was recently written or removed at this address. */
  isAt(target: ServiceLocation & Address): boolean;
  /** Returns whether our last write to this address, however long ago, was a registration. */
  isOurs(target: ServiceLocation & Address): boolean;
  /** Returns what was recently written with this id. */
  byId(location: ServiceLocation, id: string): NacosInstance | undefined;
}

export function createRecentWrites(clock: Clock): RecentWrites {
  /** By service, then by address. */
  const services = new Map<string, Map<string, Write>>();
  /** The metadata that we last wrote, by service and address. */
  const latest = new Map<string, { readonly hash: number; readonly epoch: number }>();

  const add = (
    { project, group, name, ip, port }: ServiceLocation & Address,
    instance: NacosInstance | undefined,
  ): void => {
    forgetOld();
    const service = keyOf({ project, group, name });
    const writes = services.get(service) ?? new Map<string, Write>();
    const address = `${ip}\n${port}`;
    writes.delete(address);
    writes.set(address, { address: { ip, port }, instance, atMs: clock.monotonicMs() });
    services.delete(service);
    services.set(service, writes);
  };
  /** The latest writes are at the end of both maps, so this stops at the first one to keep. */
  const forgetOld = (): void => {
    for (const [service, writes] of services) {
      forgetIn(writes);
      if (writes.size > 0) break;
      services.delete(service);
    }
  };
  const forgetIn = (writes: Map<string, Write>): void => {
    const nowMs = clock.monotonicMs();
    for (const [address, { atMs }] of writes) {
      if (nowMs - atMs < keptMs) break;
      writes.delete(address);
    }
  };
  const inService = (location: ServiceLocation): readonly Write[] => {
    const writes = services.get(keyOf(location));
    if (writes === undefined) return [];
    forgetIn(writes);
    return [...writes.values()];
  };

  return {
    registered(instance) {
      add(instance, instance);
      latest.set(addressOf(instance), writtenIn(instance));
    },
    removed(target) {
      add(target, undefined);
      latest.delete(addressOf(target));
    },
    isOverlaid(there) {
      const written = latest.get(addressOf(there));
      const { hash, epoch } = writtenIn(there);
      // With a higher epoch, another syncer of this site has written it.
      return written !== undefined && written.hash !== hash && written.epoch >= epoch;
    },
    over(location, listed) {
      const recent = inService(location);
      const rest = listed.filter(
        (each) => !recent.some(({ address }) => sameAddress(address, each)),
      );
      return [...rest, ...recent.flatMap(({ instance }) => instance ?? [])];
    },
    shownBy(location, ids, listed) {
      return inService(location).every(({ address, instance }) => {
        const found = listed.find((each) => sameAddress(each, address));
        if (![instance, found].some((each) => each !== undefined && ids.has(idOf(each))))
          return true;
        if (instance === undefined) return found === undefined;
        return found !== undefined && sameRegistration(found, instance);
      });
    },
    isAt: (target) => inService(target).some(({ address }) => sameAddress(address, target)),
    isOurs: (target) => latest.has(addressOf(target)),
    byId: (location, id) =>
      inService(location)
        .flatMap(({ instance }) => instance ?? [])
        .findLast((instance) => idOf(instance) === id),
  };
}

function addressOf(target: ServiceLocation & Address): string {
  return `${keyOf(target)}\n${target.ip}\n${target.port}`;
}

function writtenIn(instance: NacosInstance): { readonly hash: number; readonly epoch: number } {
  return {
    hash: hash52(JSON.stringify(sorted(instance.metadata))),
    epoch: stampIn(instance)?.epoch ?? 0,
  };
}

function keyOf({ project, group, name }: ServiceLocation): string {
  return `${project}\n${group}\n${name}`;
}
