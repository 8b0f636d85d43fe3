// Eureka and Consul ignore case, so their consumers get `OrderService` and `orderservice` together. At a registry that
// tells the two apart, each gets an alias under the other spelling: a second copy of each of its instances.

import { RecordError } from '../../model/record-codec.ts';
import {
  serviceKeyText,
  withoutVersion,
  type Instance,
  type Service,
} from '../../model/service.ts';
import { isAlias } from '../../model/stamp.ts';
import { virtualAddressKey } from '../../registry/codec/virtual-addresses.ts';
import type { Clock } from '../../support/clock.ts';
import type { LocalView } from '../local/local-view.ts';
import { originalOf, type PeerService } from '../peers/peer-records.ts';
import type { Contribution } from './desired.ts';

/**
 * A spelling stays this long after its last instance has left, and goes with the next planning of all services. So
 * its consumers do not notice the restart of that instance, just as at home.
 */
const lingerMs = 300_000;

/** The services whose keys differ only in case and version. */
interface Group {
  readonly members: Set<Contribution>;
  /** By name: the last member that has left with it. */
  left: Map<string, { readonly member: Contribution; readonly atMs: number }> | undefined;
  /** Whether there may be more than one name. Otherwise nothing has to be worked out. */
  isMixed: boolean;
}

const none: readonly Contribution[] = [];

export interface SpellingsOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly view: Pick<LocalView, 'versionsOf'>;
  /** Consumers here ask for every name in lower case. */
  readonly lowersCase: boolean;
}

export class Spellings {
  readonly #options: SpellingsOptions;
  readonly #groups = new Map<string, Group>();
  /** By name. Contributions are compared by identity. */
  readonly #aliases = new WeakMap<Contribution, Map<string, Contribution>>();

  constructor(options: SpellingsOptions) {
    this.#options = options;
  }

  add(member: Contribution): void {
    if (!member.verdict.included) return;
    const id = inAllSpellings(member.keyText);
    const group = this.#groups.get(id) ?? { members: new Set(), left: undefined, isMixed: false };
    this.#groups.set(id, group);
    // The members of a group that is not mixed all have the spelling of the first.
    const [first = member] = group.members.add(member);
    group.isMixed ||= this.#isMixed({ ...group, members: new Set([first, member]) });
  }

  /** `hasLeft`: the service is gone at its origin, and not only changed. */
  delete(member: Contribution, hasLeft: boolean): void {
    const id = inAllSpellings(member.keyText);
    const group = this.#groups.get(id);
    if (group?.members.delete(member) !== true) return;
    if (group.members.size === 0) this.#groups.delete(id);
    else if (hasLeft && group.isMixed && ignoresCase(member)) {
      group.left ??= new Map();
      group.left.set(member.service.name, { member, atMs: this.#options.clock.monotonicMs() });
    }
    group.isMixed = this.#isMixed(group);
  }

  /** Returns the aliases of this service and of all that differ from it only in case and version. */
  around(keyText: string): readonly Contribution[] {
    const group = this.#groups.get(inAllSpellings(keyText));
    return group?.isMixed === true ? this.#aliasesIn(group) : none;
  }
  all(): readonly Contribution[] {
    return [...this.#groups.values()].flatMap((group) =>
      group.isMixed ? this.#aliasesIn(group) : none,
    );
  }

  #aliasesIn({ members, left }: Group): readonly Contribution[] {
    const present = [...members].filter(ignoresCase);
    const sinceMs = this.#options.clock.monotonicMs() - lingerMs;
    const recent = [...(left?.values() ?? [])].filter(({ atMs }) => atMs > sinceMs);
    const inUse = [...present, ...recent.map(({ member }) => member)];
    const spellings = [...new Map(inUse.map((each) => [each.service.name, each])).values()];
    return present.flatMap((own) => {
      const others = spellings.filter((other) => isOtherSpelling(own, other));
      const names = new Set(others.map(({ service }) => service.name));
      if (own.spelling?.toLowerCase() === own.service.name && !this.#options.lowersCase)
        names.add(own.spelling);
      if (this.#keepsLowerCase(own)) names.add(own.service.name.toLowerCase());
      return Array.from(names, (name) => this.#alias(own, name));
    });
  }

  /**
   * At a Kubernetes, the spelling in lower case has taken the name that consumers of all spellings ask for. So that
   * alias stays for as long as it has copies.
   */
  #keepsLowerCase({ service }: Contribution): boolean {
    const { lowersCase, view } = this.#options;
    const name = service.name.toLowerCase();
    if (!lowersCase || name === service.name) return false;
    return [...view.versionsOf(serviceKeyText({ ...service, name }))].some(({ copies }) =>
      [...copies.values()].some(({ instance }) => isAlias(instance)),
    );
  }

  #isMixed({ members, left }: Group): boolean {
    const names = new Set(left?.keys());
    for (const { service, spelling = service.name } of members) {
      names.add(service.name).add(spelling);
      if (this.#options.lowersCase) names.add(service.name.toLowerCase());
    }
    return names.size > 1;
  }

  #alias(own: Contribution, name: string): Contribution {
    const known = this.#aliases.get(own) ?? new Map<string, Contribution>();
    this.#aliases.set(own, known);
    let alias = known.get(name);
    if (alias === undefined) {
      const service = { ...own.service, name };
      known.set(
        name,
        (alias = { ...own, service, keyText: serviceKeyText(service), aliasOf: own }),
      );
    }
    return alias;
  }
}

/** Returns the part of a key that all versions and spellings of a service have in common. */
function inAllSpellings(keyText: string): string {
  return withoutVersion(keyText).toLowerCase();
}

/** Returns the name of an application that is written in capitals, which a site with Eureka exports in lower case. */
export function ownSpelling({ record, instances }: PeerService): string | undefined {
  const [first] = instances.values();
  if (record === undefined || first === undefined) return undefined;
  try {
    return capitalsOf(record.service, () => originalOf(first));
  } catch (error) {
    if (error instanceof RecordError) return undefined;
    throw error;
  }
}

/** `instance` is only called if the service may be from a Eureka, because decoding is slow. */
function capitalsOf(
  { name, serviceId }: Service,
  instance: () => Pick<Instance, 'properties'>,
): string | undefined {
  const capitals = name.toUpperCase();
  if (name === capitals || !serviceId.startsWith(encodeURIComponent(capitals))) return undefined;
  return instance().properties[virtualAddressKey]?.split(',', 1)[0] === capitals
    ? capitals
    : undefined;
}

function ignoresCase({ peer }: Contribution): boolean {
  return peer.health.registryNames?.ignoresCase === true && !peer.isClosed;
}

/** The spellings must be those of the origin: names that a rule has made alike are not one name at home. */
function isOtherSpelling(own: Contribution, other: Contribution): boolean {
  const [one, another] = [own.exported.name, other.exported.name];
  const isSpelling = one !== another && one.toLowerCase() === another.toLowerCase();
  return isSpelling && own.service.name !== other.service.name;
}
