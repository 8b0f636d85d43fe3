// The view of everything that the servers list, read completely or service by service.

import { readServiceStamp } from '../../../model/stamp.ts';
import {
  keptOf,
  ListedView,
  type Applied,
  type Listed,
  type ListedEntry,
} from '../../informer/listed-view.ts';
import { isOfNacosSync } from '../../codec/nacos-sync.ts';
import type { InstanceRef } from '../../driver.ts';
import { decodeInstance, idOf, isServing, keyAt, keyOf, stampIn } from './codec.ts';
import { isParkingAddress, sameAddress } from './endpoints.ts';
import { contentKeys } from './metadata-keys.ts';
import { identityOf, parseServiceId, type Identity } from './service-id.ts';
import { locationKey, type Address, type NacosInstance, type ServiceLocation } from './wire.ts';

/** An instance as it was last listed. */
export interface Entry extends ListedEntry {
  readonly location: ServiceLocation;
  readonly address: Address;
  /** A copy that an operator has hidden from consumers. */
  readonly hidden: boolean;
}

export class Mirror extends ListedView<Entry, Identity> {
  #others = 0;
  /** Keys of copies that were removed but are still listed. */
  readonly #doubted = new Set<string>();
  /** Addresses of applications, with their locations. `undefined` if they must be determined again. */
  #natives: ReadonlySet<string> | undefined;

  /**
   * Number of instances that nacos-sync wrote. They are neither native nor ours, and not in the
   * view.
   */
  get others(): number {
    return this.#others;
  }
  /** Number of copies that an operator has hidden from consumers. */
  get hidden(): number {
    return [...this.entries()].filter(({ hidden }) => hidden).length;
  }
  entry(location: ServiceLocation, id: string): Entry | undefined {
    return this.entryAt(keyAt(location, id));
  }
  entryOf(ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>): Entry | undefined {
    const identity = parseServiceId(ref.serviceId);
    return identity === undefined ? undefined : this.entry(identity.location, ref.instanceId);
  }
  /** Returns whether an application has this address in the service. */
  hasNativeAt(location: ServiceLocation, address: Address): boolean {
    this.#natives ??= new Set(
      [...this.entries()]
        .filter(({ from, listed }) => from === undefined && listed)
        .map((entry) => addressText(entry.location, entry.address)),
    );
    return this.#natives.has(addressText(location, address));
  }
  /**
   * Call this some time after a copy was removed. If it is still listed, a server missed the
   * removal, so the copy will be reported as new. Returns false if it is not listed.
   */
  doubt(copy: NacosInstance): boolean {
    const entry = this.entry(copy, idOf(copy));
    if (entry?.listed !== true || !sameAddress(entry.address, copy)) return false;
    this.#doubted.add(entry.key);
    return true;
  }
  /** Returns the locations of all services in the view, those with applications first. */
  locations(): readonly ServiceLocation[] {
    const natives = new Map<string, ServiceLocation>();
    const copies = new Map<string, ServiceLocation>();
    for (const { identity, service } of this.services()) {
      const isCopy = service !== undefined && readServiceStamp(service.properties) !== undefined;
      (isCopy ? copies : natives).set(locationKey(identity.location), identity.location);
    }
    return [...new Map([...natives, ...copies]).values()];
  }

  /** Applies a complete list. Instances that it lacks are missing from now on. */
  applyAll(instances: readonly NacosInstance[]): Applied {
    this.#others = instances.filter(({ metadata }) => isOfNacosSync(metadata)).length;
    return this.#replace(new Set(this.keys()), instances);
  }

  /** Applies the lists of these services only. */
  applyServices(
    locations: readonly ServiceLocation[],
    instances: readonly NacosInstance[],
  ): Applied {
    const texts = new Set(locations.map(locationKey));
    const before = [...this.services()].flatMap(({ identity, members }) =>
      texts.has(locationKey(identity.location)) ? [...members] : [],
    );
    return this.#replace(new Set(before), instances);
  }

  /** Adds instances that a lookup found, although the list does not contain them. */
  applyUnlisted(instances: readonly NacosInstance[]): Applied {
    return this.take(readingsOf(withoutTwins(instances), false));
  }

  /** Adds `instances` to the view. All other entries in `before` are missing from now on. */
  #replace(before: Set<string>, instances: readonly NacosInstance[]): Applied {
    this.#natives = undefined;
    const own = withoutTwins(
      withoutShadowed(instances.filter(({ metadata }) => !isOfNacosSync(metadata))),
    );
    for (const key of this.#doubted) {
      if (!before.has(key)) continue;
      this.#doubted.delete(key);
      const entry = own.has(key) ? this.entryAt(key) : undefined;
      if (entry !== undefined) this.remove(entry);
    }
    const applied = this.take(readingsOf(own, true));
    for (const key of own.keys()) before.delete(key);
    for (const key of before) this.unlist(key);
    return applied;
  }
}

function* readingsOf(
  instances: ReadonlyMap<string, NacosInstance>,
  listed: boolean,
): Iterable<Listed<Entry, Identity>> {
  for (const [key, from] of instances) {
    const instance = decodeInstance(from);
    const origin = stampIn(from)?.originCluster;
    const kept = keptOf(instance);
    const content = from.metadata[contentKeys.service];
    const entry: Entry = {
      ...kept,
      key,
      content,
      listed,
      location: { project: from.project, group: from.group, name: from.name },
      address: { ip: from.ip, port: from.port },
      leaseMs: Math.max(kept.leaseMs, from.leaseMs),
      from: origin,
      // Nacos returns no times. But only we register copies, so an existing one shows that the
      // registry kept its data.
      registered: origin === undefined ? undefined : 'copy',
      // Copies with less room contain less of the service.
      weight: content?.length ?? 0,
      hidden: origin !== undefined && !isServing(from) && !(contentKeys.status in from.metadata),
    };
    yield { entry, instance, identity: () => identityOf(from, from.metadata) };
  }
}

/**
 * Omits copies whose address an application has too. An application that uses gRPC does not replace
 * the copy. Such a copy is reported as missing, so that it is written again, aside.
 */
export function withoutShadowed(instances: readonly NacosInstance[]): readonly NacosInstance[] {
  const isCopy = ({ metadata }: NacosInstance): boolean => contentKeys.from in metadata;
  const copies = instances.filter((each) => isCopy(each) && !isParkingAddress(each));
  if (copies.length === 0 || copies.length === instances.length) return instances;
  const natives = new Set(
    instances.filter((each) => !isCopy(each)).map((each) => addressText(each, each)),
  );
  return instances.filter((each) => !isCopy(each) || !natives.has(addressText(each, each)));
}

/**
 * Keeps one instance for each id. There may be two, if the address of a copy has just changed, or
 * if an application uses gRPC and HTTP. The one that consumers see is preferred, then the first by
 * address.
 */
function withoutTwins(instances: readonly NacosInstance[]): ReadonlyMap<string, NacosInstance> {
  const own = new Map<string, NacosInstance>();
  for (const instance of instances) {
    const key = keyOf(instance);
    const twin = own.get(key);
    if (twin === undefined || rankOf(instance) < rankOf(twin)) own.set(key, instance);
  }
  return own;
}

function rankOf({ enabled, healthy, ip, port }: NacosInstance): string {
  return `${enabled ? 0 : 1}${healthy ? 0 : 1} ${ip}:${port}`;
}

/** Some clients register an IPv6 address with brackets, others without. */
function addressText(location: ServiceLocation, { ip, port }: Address): string {
  return `${locationKey(location)}\n${ip.replace(/^\[|\]$/g, '')}\n${port}`;
}
