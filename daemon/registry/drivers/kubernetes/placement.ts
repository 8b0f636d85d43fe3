// Chooses the namespace and the name of the Service under which the copies of a service go.

import type { ServiceKey } from '../../../model/service.ts';
import { hash52 } from '../../../support/hash.ts';
import { takesCopies } from './codec.ts';
import { asServiceName, familyIn, familyOf, type ObjectName } from './service-id.ts';
import type { Settings } from './settings.ts';
import type { View } from './view.ts';
import { objectKey } from './wire.ts';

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

export class Placement {
  readonly #view: View;
  readonly #settings: Pick<Settings, 'namespaceOf'>;
  /** The family that each name was assigned to. It counts while the name has no Service. */
  readonly #claims = new Map<string, string>();

  constructor(view: View, settings: Pick<Settings, 'namespaceOf'>) {
    this.#view = view;
    this.#settings = settings;
  }

  /** Returns the existing Service of any version of this service, or else claims a free name. */
  assign(key: ServiceKey): ObjectName {
    return this.#view.placeOf(key) ?? this.#claim(key);
  }

  release(place: ObjectName): void {
    this.#claims.delete(objectKey(place));
  }

  #claim(key: ServiceKey): ObjectName {
    const { name, app, environment } = key;
    const family = familyOf(key);
    const { namespace } = preferredPlace(key, this.#settings);
    const free = [name, `${name}-${app}`, `${name}-${app}-${environment}`]
      .map(asServiceName)
      .find((each) => this.#isAvailable({ namespace, name: each }, family));
    const hashed = `${asServiceName(name).slice(0, 50)}-${hash52(family).toString(36).slice(0, 10)}`;
    const place = { namespace, name: free ?? hashed };
    this.#claims.set(objectKey(place), family);
    return place;
  }

  #isAvailable(place: ObjectName, family: string): boolean {
    const key = objectKey(place);
    const service = this.#view.group(key)?.service;
    if (service === undefined) return (this.#claims.get(key) ?? family) === family;
    return takesCopies(service) && familyIn(service) === family;
  }
}
