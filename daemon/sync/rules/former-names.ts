// Recognises the services that have moved here. Their new registry may have no place for their app, environment or
// version, or may spell them differently, but their callers elsewhere ask as before. Pure.

import {
  serviceKeyText,
  withoutVersion,
  type Service,
  type ServiceKey,
} from '../../model/service.ts';
import type { FormerNames, FormerService } from '../../model/succession.ts';
import { dubboServiceKey } from '../../registry/codec/dubbo/metadata.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import { dubboName, isDubbo } from './dubbo-names.ts';

type Registered = ServiceKey & Partial<Pick<Service, 'alias' | 'tags' | 'properties'>>;

/** These decide whether consumers find a service. */
const lookupProperties: readonly string[] = ['allowCrossApp', dubboServiceKey];

export function keyOf({
  domain,
  project,
  environment,
  app,
  name,
  version,
}: ServiceKey): ServiceKey {
  return { domain, project, environment, app, name, version };
}

/** Equal for all versions of a service. */
export function nameText(key: ServiceKey): string {
  return withoutVersion(serviceKeyText(key));
}

/** Equal for all services that could be taken for each other after a move. */
export function bareName(service: Registered): string {
  return (dubboName(service) ?? service.name).toLowerCase();
}

/** Returns what is remembered of a service that is registered under one key, and known under the same or another. */
export function asFormer(registered: ServiceKey, known: Service): FormerService {
  const { alias, tags, properties } = known;
  return {
    ...keyOf(known),
    alias,
    tags,
    properties: Object.fromEntries(
      Object.entries(properties).filter(([key]) => lookupProperties.includes(key)),
    ),
    ...(nameText(registered) !== nameText(known) && { registered: keyOf(registered) }),
  };
}

export class FormerIndex {
  readonly #names: FormerNames;
  readonly #byName: ReadonlyMap<string, readonly FormerService[]>;

  constructor(names: FormerNames = { services: [], isOtherKind: false, hasMoved: {} }) {
    this.#names = names;
    this.#byName = Map.groupBy(names.services, bareName);
  }

  /** Returns the services of the old registry with this name, in any app or environment. */
  withSameName(service: Registered): readonly FormerService[] {
    return this.#byName.size === 0 ? [] : (this.#byName.get(bareName(service)) ?? []);
  }

  /** Returns the versions that a service had at the old registry; none if it is new, or could be one of several. */
  versionsOf(service: Registered, assumeMoved = false): readonly FormerService[] {
    const candidates = this.candidatesOf(service, assumeMoved);
    return new Set(candidates.map(nameText)).size === 1 ? candidates : [];
  }

  /** Returns all services of the old registry that could register like this one. */
  candidatesOf(service: Registered, assumeMoved = false): readonly FormerService[] {
    const sameNamed = this.withSameName(service);
    if (sameNamed.length === 0) return sameNamed;
    const text = nameText(service);
    const hasMoved = this.#names.hasMoved[text];
    if (hasMoved === false) return [];
    const same = sameNamed.filter((former) => nameText(former.registered ?? former) === text);
    if (same.length > 0 || !this.#names.isOtherKind) return same;
    return sameNamed.filter((former) =>
      mayBe(service, former.registered ?? former, hasMoved ?? assumeMoved),
    );
  }

  /** Returns the service as its callers know it; the same object if it has not moved here, or has lost nothing. */
  known<Given extends Registered>(service: Given): Given {
    const versions = this.versionsOf(service);
    const former = versions.find(({ version }) => version === service.version) ?? versions.at(-1);
    if (former === undefined || (!this.#names.isOtherKind && former.registered === undefined))
      return service;
    const lacksVersion = service.version === defaultKey.version && versions.length === 1;
    const key = { ...keyOf(former), ...(!lacksVersion && { version: service.version }) };
    const hasContent =
      former.alias !== '' || Object.keys({ ...former.tags, ...former.properties }).length > 0;
    if (!hasContent && serviceKeyText(key) === serviceKeyText(service)) return service;
    // At a Nacos, this property would take precedence over the former name and group.
    const { [dubboServiceKey]: _own, ...properties } = service.properties ?? {};
    return {
      ...service,
      ...key,
      ...(service.alias === '' && { alias: former.alias }),
      tags: { ...former.tags, ...service.tags },
      properties: { ...former.properties, ...properties },
    };
  }

  /** Returns the services of the old registry that this one may be, although it is not exported as them. */
  alternativesOf(service: Registered): readonly FormerService[] {
    // Dubbo's consumers ask for nothing but the name.
    if (isDubbo(service)) return [];
    const sameNamed = this.withSameName(service);
    const known = this.known(service);
    if (!sameNamed.some((former) => nameText(former) === nameText(known))) return sameNamed;
    if (!this.#names.isOtherKind) return [];
    return sameNamed.filter((former) =>
      nameText(former) === nameText(known)
        ? known.version === defaultKey.version && former.version !== known.version
        : former.name === known.name && mayBe(service, former, false),
    );
  }
}

/** A default stands for any value. A service that `hasMoved` may also have a group or namespace that it did not have. */
function mayBe(service: Registered, former: ServiceKey, hasMoved: boolean): boolean {
  const fits = (part: keyof typeof defaultKey, mayBeNew = false): boolean =>
    [former[part], defaultKey[part]].includes(service[part]) ||
    (mayBeNew && former[part] === defaultKey[part]);
  return (
    fits('domain') &&
    fits('environment') &&
    fits('project', hasMoved) &&
    (isDubbo(service) || fits('app', hasMoved))
  );
}
