// Service ids for registries that know less about services than the common model. A service is all instances at one
// place with the same identity in their metadata. Its id contains this identity, so no memory is needed to read it:
// `orders`, or `orders:shop::1.2.3:production`.

import { isSameKey, type ServiceKey, type StringMap } from '../../model/service.ts';
import { boundedMap } from '../../support/expiring-map.ts';

type Part = keyof ServiceKey;

/** The identity of an application that does not specify it. These are the defaults of ServiceComb. */
export const defaultKey = {
  domain: 'default',
  project: 'default',
  environment: '',
  app: 'default',
  version: '0.0.1',
} as const satisfies Omit<ServiceKey, 'name'>;

/** What counts as a version: one to four numbers. `fit-version.ts` makes them small enough for a ServiceCenter. */
const versionPattern = /^\d{1,5}(\.\d{1,5}){0,3}$/;

/** Returns an application's version if other registries accept it, and otherwise the default. */
export function versionFrom(version: string | undefined): string {
  return version !== undefined && versionPattern.test(version) ? version : defaultKey.version;
}

/** What applications commonly call their version in their metadata. */
const nativeVersionKey = 'version';
/** Encodes the empty string. No escaped string is a single percent sign. */
const emptyMark = '%';
/** An import parses the same id once for each instance, so ids are cached. */
const maxParsed = 1_000;

/** `Place`: where the registry keeps a service. */
export interface ServiceIdRules<Place extends object> {
  /** Metadata keys by which an instance names its service, in the order of the id; an application may set them too. */
  readonly keys: Readonly<Partial<Record<Part, string>>>;
  /** Returns the identity of a service at this place whose metadata specifies nothing else. */
  defaultKeyAt(place: Place): ServiceKey;
  /** The place as the first parts of an id. An empty part means the default. */
  textsOf(place: Place): readonly string[];
  /** Returns `undefined` if the parts name no place. */
  placeIn(texts: readonly string[]): Place | undefined;
}

export interface ServiceIds<Place extends object> {
  /** Returns the service of an instance. `defaults` applies to whatever its metadata does not specify. */
  readonly identityOf: (
    place: Place,
    metadata: StringMap,
    defaults?: ServiceKey,
  ) => Place & { key: ServiceKey };
  /** Returns the metadata that specifies the key. `others` is the other metadata of the instance. */
  readonly identityMetadata: (
    identity: Place & { key: ServiceKey },
    others: StringMap,
  ) => StringMap;
  readonly serviceIdOf: (identity: Place & { key: ServiceKey }) => string;
  /** Returns `undefined` if `serviceIdOf` could not have returned this id. */
  readonly parseServiceId: (serviceId: string) => (Place & { key: ServiceKey }) | undefined;
  /** Parses an id that the writer has checked, and throws for any other. */
  readonly locate: (serviceId: string) => Place & { key: ServiceKey };
}

/** Returns how a kind reads and writes the ids of its services. */
export function createServiceIds<Place extends object>(
  rules: ServiceIdRules<Place>,
): ServiceIds<Place> {
  const keyNames = Object.entries(rules.keys) as readonly (readonly [Part, string])[];
  const parts = keyNames.map(([part]) => part);
  const parsed = boundedMap<string, Place & { key: ServiceKey }>(maxParsed);

  const keyIn = (defaults: ServiceKey, metadata: StringMap): ServiceKey => {
    const version = metadata[nativeVersionKey] ?? '';
    const key = { ...defaults, ...(versionPattern.test(version) ? { version } : {}) };
    for (const [part, name] of keyNames) key[part] = metadata[name] ?? key[part];
    return key;
  };

  const write: ServiceIds<Place>['serviceIdOf'] = (identity) => {
    const defaults = rules.defaultKeyAt(identity);
    const texts = parts.map((part) => {
      const text = identity.key[part];
      if (text === defaults[part]) return '';
      return text === '' ? emptyMark : encodeURIComponent(text);
    });
    const place = rules.textsOf(identity).map(encodeURIComponent);
    return [...place, ...texts].join(':').replace(/:+$/, '');
  };

  /** The instances of a service come in a row. */
  let last: { place: readonly string[]; key: ServiceKey; serviceId: string } | undefined;
  const serviceIdOf: ServiceIds<Place>['serviceIdOf'] = (identity) => {
    const { key } = identity;
    const place = rules.textsOf(identity);
    if (
      last === undefined ||
      !isSameKey(last.key, key) ||
      last.place.some((text, at) => text !== place[at])
    ) {
      last = { place, key, serviceId: write(identity) };
    }
    return last.serviceId;
  };

  const read = (serviceId: string): (Place & { key: ServiceKey }) | undefined => {
    const escaped = serviceId.split(':');
    try {
      const texts = escaped.map((text) => (text === emptyMark ? '' : decodeURIComponent(text)));
      const place = rules.placeIn(texts);
      if (place === undefined) return undefined;
      const key = { ...rules.defaultKeyAt(place) };
      const first = rules.textsOf(place).length;
      for (const [at, part] of parts.entries()) {
        if (escaped[first + at]) key[part] = texts[first + at] ?? '';
      }
      const identity = { ...place, key };
      return serviceIdOf(identity) === serviceId ? identity : undefined;
    } catch {
      // Not escaped as ours are.
      return undefined;
    }
  };

  const parseServiceId: ServiceIds<Place>['parseServiceId'] = (serviceId) => {
    const known = parsed.get(serviceId);
    if (known !== undefined) return known;
    const identity = read(serviceId);
    if (identity !== undefined) parsed.set(serviceId, identity);
    return identity;
  };

  return {
    identityOf: (place, metadata, defaults = rules.defaultKeyAt(place)) => ({
      ...place,
      key: keyIn(defaults, metadata),
    }),
    identityMetadata(identity, others) {
      const { key } = identity;
      const base = keyIn(rules.defaultKeyAt(identity), others);
      const metadata: Record<string, string> = {};
      for (const [part, name] of keyNames) if (key[part] !== base[part]) metadata[name] = key[part];
      return metadata;
    },
    serviceIdOf,
    parseServiceId,
    locate(serviceId) {
      const identity = parseServiceId(serviceId);
      if (identity === undefined) throw new TypeError(`'${serviceId}' is not a service id`);
      return identity;
    },
  };
}
