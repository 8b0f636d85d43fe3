// Chooses the namespace and the name of the Service under which the copies of a service go. A name belongs to its
// owner: the service that has exactly this name, and of several environments production. Any other one only has it until
// the owner arrives (relocation.ts).

import { environmentRank } from '../../../../model/environment.ts';
import type { ServiceKey } from '../../../../model/service.ts';
import { hash52 } from '../../../../support/hash.ts';
import { decodeSlice, movedTo, takesCopies } from '../codec.ts';
import { isOurs } from '../ownership.ts';
import {
  asServiceName,
  familyIn,
  familyOf,
  identityOf,
  type Identity,
  type ObjectName,
} from '../service-id.ts';
import type { Settings } from '../settings.ts';
import type { View } from '../view.ts';
import { objectKey, type ServiceObject } from '../wire.ts';

/** Returns where the copies of a new service go if that name is free. */
export function preferredPlace(
  { name, app }: ServiceKey,
  settings: Pick<Settings, 'namespaceOf'>,
): ObjectName {
  const wanted = settings.namespaceOf(app);
  // Unlike the name of a Service, the name of a namespace may begin with a digit.
  const namespace = /^[a-z0-9-]{1,63}$/.test(wanted) ? wanted : asServiceName(wanted);
  return { namespace, name: asServiceName(name) };
}

/** Whether `key` has a better right to `name` than `holder`. */
function outranks(key: ServiceKey, holder: ServiceKey, name: string): boolean {
  const rankOf = ({ domain, project, environment, app }: ServiceKey): string =>
    environmentRank([domain, project, environment, app]);
  if (key.name === name && holder.name !== name) return true;
  return (
    key.name === holder.name && asServiceName(key.name) === name && rankOf(key) < rankOf(holder)
  );
}

type PlacementSettings = Pick<Settings, 'namespaceOf' | 'isOwn' | 'options'>;

export class Placement {
  readonly #view: View;
  readonly #settings: PlacementSettings;
  /** The service that each name was assigned to, until it has its Service there. */
  readonly #claims = new Map<string, ServiceKey>();

  constructor(view: View, settings: PlacementSettings) {
    this.#view = view;
    this.#settings = settings;
  }

  /** Returns where the copies of a service are, in any version, or where they would go now. */
  placeOf(key: ServiceKey): ObjectName {
    return this.#existing(key) ?? this.#choose(key);
  }

  /** The same, and keeps a new name from being assigned twice. */
  assign(key: ServiceKey): ObjectName {
    return this.#existing(key) ?? this.#claim(this.#choose(key), key);
  }

  /** Ends the claim of a service, because it has its Service or needs none. */
  release({ place, key }: Identity): void {
    const claim = this.#claims.get(objectKey(place));
    if (claim !== undefined && familyOf(claim) === familyOf(key))
      this.#claims.delete(objectKey(place));
  }

  /** Returns whether copies of a service may be at a place. If not, they have to move. */
  admits({ place, key }: Identity): boolean {
    const family = familyOf(key);
    const service = this.#view.group(objectKey(place))?.service;
    const claim = this.#claims.get(objectKey(place));
    if (claim !== undefined && (service === undefined || this.#yields(service, claim))) {
      return familyOf(claim) === family;
    }
    if (service !== undefined) return takesCopies(service) && familyIn(service) === family;
    return this.mayCreate({ place, key });
  }

  /** With `isolate`, Services of ours outside of their namespace are from before that option. */
  mayCreate({ place, key }: Identity): boolean {
    const settings = this.#settings;
    return !settings.options.isolate || place.namespace === preferredPlace(key, settings).namespace;
  }

  /** Returns whether a Service of ours has to go, because its name was assigned to the owner. */
  isDisplaced(service: ServiceObject): boolean {
    const claim = this.#claims.get(objectKey(service.metadata));
    return claim !== undefined && this.#yields(service, claim);
  }

  /** Claims and returns the own name of a Service's copies, if an earlier version gave it to another service. */
  reclaim(service: ServiceObject): ObjectName | undefined {
    const { key, place } = identityOf(service.metadata, service.metadata.annotations);
    if (key.name === place.name || movedTo(service) !== undefined || !this.#isMovable(service))
      return undefined;
    const own = { namespace: place.namespace, name: key.name };
    const holder = this.#view.group(objectKey(own))?.service;
    const claim = this.#claims.get(objectKey(own));
    // A name that is merely free is not taken, because its former callers mean another service.
    if (holder === undefined)
      return claim !== undefined && familyOf(claim) === familyOf(key) ? own : undefined;
    const isBegun = isOurs(holder) && familyIn(holder) === familyOf(key);
    return isBegun || this.#isAvailable(own, key) ? this.#claim(own, key) : undefined;
  }

  #existing(key: ServiceKey): ObjectName | undefined {
    return this.#view.placeOf(key, (service) => !this.isDisplaced(service));
  }

  #claim(place: ObjectName, key: ServiceKey): ObjectName {
    this.#claims.set(objectKey(place), key);
    return place;
  }

  #choose(key: ServiceKey): ObjectName {
    const { name, app, environment } = key;
    const { namespace } = preferredPlace(key, this.#settings);
    for (const each of [name, `${name}-${app}`, `${name}-${app}-${environment}`]) {
      const place = { namespace, name: asServiceName(each) };
      if (this.#isAvailable(place, key)) return place;
    }
    const hash = hash52(familyOf(key)).toString(36).slice(0, 10);
    return { namespace, name: `${asServiceName(name).slice(0, 50)}-${hash}` };
  }

  #isAvailable(place: ObjectName, key: ServiceKey): boolean {
    const { service, slices } = this.#view.group(objectKey(place)) ?? {};
    const mayHave = (holder: ServiceKey): boolean =>
      familyOf(holder) === familyOf(key) || outranks(key, holder, place.name);
    const claim = this.#claims.get(objectKey(place));
    if (claim !== undefined && !mayHave(claim)) return false;
    if (service !== undefined) return this.#yields(service, key);
    // Copies whose Service was deleted get it again.
    const [slice] = slices?.values() ?? [];
    const waiting = slice && decodeSlice(slice)?.identity.key;
    return waiting === undefined || mayHave(waiting);
  }

  /** Returns whether `key` owns the name of a Service that another service has. */
  #yields(service: ServiceObject, key: ServiceKey): boolean {
    const { metadata } = service;
    const holder = identityOf(metadata, metadata.annotations).key;
    return outranks(key, holder, metadata.name) && this.#isMovable(service);
  }

  /** Slices of applications, or of another site's syncer, cannot be moved. */
  #isMovable(service: ServiceObject): boolean {
    const slices = this.#view.group(objectKey(service.metadata))?.slices.values() ?? [];
    return isOurs(service) && [...slices].every((slice) => this.#settings.isOwn(slice));
  }
}
