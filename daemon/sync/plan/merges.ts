// Finds services that no consumer at home gets together, and that have one name here. Only services with similar names
// are compared, each by its first instance that consumers can get.

import { isDeepStrictEqual } from 'node:util';
import type { Merge } from '../../model/merge.ts';
import { because, type Reason } from '../../model/reason.ts';
import { withoutVersion, type Instance, type Service } from '../../model/service.ts';
import type { RegistryDriver } from '../../registry/driver.ts';
import { interfaceOf, type Named } from '../rules/dubbo-names.ts';
import type { Contribution } from './desired.ts';
import { KeysByName } from './keys-by-name.ts';
import {
  dubboGroupOf,
  lookupName,
  namingOf,
  partsApart,
  type ServiceAtHome,
} from './lookup-names.ts';
import { byClaim, describeMerge, type Member } from './merge-remedy.ts';
import type { ServicePlan } from './plan.ts';
import type { Plans } from './plans.ts';
import type { SyncState } from './state.ts';

/** The merges under one name, by the contributions that are part of them. */
type Found = ReadonlyMap<Contribution, Merge>;

type Driver = Pick<RegistryDriver, 'kind' | 'ignoresCase' | 'consumerView'>;

export class Merges {
  readonly #state: SyncState;
  readonly #plans: Pick<Plans, 'of'>;
  readonly #driver: Driver;
  /** By `roughName`, as are the next two. */
  readonly #keys = new KeysByName();
  readonly #stale = new Set<string>();
  readonly #found = new Map<string, readonly Found[]>();
  readonly #reasons = new Map<Contribution, Reason>();
  readonly #members = new WeakMap<ServicePlan, readonly Member[]>();

  constructor(state: SyncState, plans: Pick<Plans, 'of'>, driver: Driver) {
    this.#state = state;
    this.#plans = plans;
    this.#driver = driver;
  }

  /** Returns why consumers get the instances of this contribution together with those of another service. */
  reasonOf(contribution: Contribution): Reason | undefined {
    return this.#reasons.get(contribution);
  }
  /** Returns the first merge of each name. */
  list(): readonly Merge[] {
    return [...this.#found.values()]
      .flatMap((some) => some.flatMap((found) => found.values().next().value ?? []))
      .sort((one, other) => (one.name < other.name ? -1 : 1));
  }

  /** Notes the new plan of a service. */
  planned({ keyText, desired }: ServicePlan): void {
    const local = this.#state.view.byKey(keyText);
    const native = local !== undefined && local.natives.size > 0 ? local.service : undefined;
    const service = desired.instances[0]?.contribution.service ?? native;
    const names = [this.#keys.nameOf(keyText), service && roughName(service)];
    this.#keys.set(keyText, names[1]);
    for (const name of names) {
      if (name === undefined) continue;
      if (this.#keys.keysOf(name).size > 1 || this.#found.has(name)) this.#stale.add(name);
    }
  }

  /** Compares the services that were planned since the last call. Returns the keys of those with another `reasonOf`. */
  settle(): readonly string[] {
    const changed: string[] = [];
    for (const name of this.#stale) {
      const found = this.#mergesAmong([...this.#keys.keysOf(name)]);
      const before = new Map(this.#found.get(name)?.flatMap((each) => [...each]));
      const now = new Map(found.flatMap((each) => [...each]));
      if (found.length === 0) this.#found.delete(name);
      else this.#found.set(name, found);
      for (const contribution of new Set([...before.keys(), ...now.keys()])) {
        const merge = now.get(contribution);
        if (isDeepStrictEqual(merge, before.get(contribution))) continue;
        changed.push(contribution.keyText);
        if (merge === undefined) this.#reasons.delete(contribution);
        else this.#reasons.set(contribution, because('merged', merge));
      }
    }
    this.#stale.clear();
    return changed;
  }

  #mergesAmong(keys: readonly string[]): readonly Found[] {
    if (new Set(keys.map(withoutVersion)).size < 2) return [];
    const members = keys.flatMap((keyText) => this.#membersOf(keyText));
    const folds = this.#driver.ignoresCase === true;
    // Dubbo's consumers choose providers by their group, even where all groups have one name.
    const byName = Map.groupBy(members, ({ name, here }) =>
      [folds ? name.toLowerCase() : name, dubboGroupOf(here)].join('\n'),
    );
    return [...byName.values()]
      .map((alike) => this.#mergesOf(alike.sort(byClaim)))
      .filter(({ size }) => size > 0);
  }

  #mergesOf(members: readonly Member[]): Found {
    const families = [...Map.groupBy(members, ({ family }) => family).values()];
    const isTaken = (name: string): boolean => this.#keys.keysOf(roughName({ name })).size > 0;
    const found = new Map<Contribution, Merge>();
    for (const member of members) {
      if (member.contribution === undefined) continue;
      const isOther = (each: Member): boolean => isMerge(member, each);
      const other = families
        .find((some) => some[0]?.family !== member.family && some.some(isOther))
        ?.find(isOther);
      if (other === undefined) continue;
      const { source } = this.#state.rules;
      found.set(member.contribution, describeMerge(member, other, source, isTaken));
    }
    return found;
  }

  #membersOf(keyText: string): readonly Member[] {
    const plan = this.#plans.of(keyText)?.plan;
    if (plan === undefined) return [];
    let members = this.#members.get(plan);
    if (members === undefined) this.#members.set(plan, (members = this.#readMembers(plan)));
    return members;
  }

  #readMembers({ keyText, desired }: ServicePlan): readonly Member[] {
    const { view, cluster } = this.#state;
    const { kind, ignoresCase = false } = this.#driver;
    const members: Member[] = [];
    const add = (instance: Instance, known: Omit<Member, 'name' | 'family'>): boolean => {
      const name = this.#nameFor(instance, known.here);
      if (name !== undefined) members.push({ ...known, name, family: withoutVersion(keyText) });
      return name !== undefined;
    };
    const local = view.byKey(keyText);
    if (local !== undefined) {
      const { service } = local;
      const home = { cluster, kind, ignoresCase };
      const known = { home, service, here: service, contribution: undefined };
      for (const native of local.natives.values()) if (add(native, known)) break;
    }
    let last: Contribution | undefined;
    for (const wanted of desired.instances) {
      const { contribution } = wanted;
      if (contribution === last || contribution.aliasOf !== undefined) continue;
      // There may be thousands that only consume.
      if (wanted.endpoints.length === 0) continue;
      const { peer, exported: service, service: here } = contribution;
      const names = peer.health.registryNames;
      const home = { cluster: peer.cluster, kind: names?.kind, ignoresCase: names?.ignoresCase };
      const copy = this.#state.desired.build(wanted, 0, local?.service.serviceId ?? '');
      if (add(copy, { home, service, here, contribution })) last = contribution;
    }
    return members;
  }

  /** Returns what consumers here ask for; `undefined` if they cannot get the instance. */
  #nameFor(instance: Instance, service: Service): string | undefined {
    const { consumerView, kind } = this.#driver;
    if (consumerView === undefined) return lookupName(service, namingOf(kind));
    try {
      const { name, target } = consumerView(instance, service);
      return target === undefined ? undefined : name;
    } catch {
      // A driver's fault must not stop the planning. measure/consumer-views.ts reports it.
      return undefined;
    }
  }
}

/** Returns a text that is equal for all services that any registry may give the same name. */
function roughName(service: Named): string {
  return (interfaceOf(service) ?? service.name)
    .toUpperCase()
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}]/gu, '');
}

/** Whether two services with one name here are apart at home, and no rule has asked to join them. */
function isMerge(one: Member, other: Member): boolean {
  if ([one, other].some(({ contribution }) => contribution?.verdict.merge === true)) return false;
  const isNameGiven = one.service.name !== other.service.name && one.here.name === other.here.name;
  if (isNameGiven || partsApart(one, other).length === 0) return false;
  const afterRules = ({ home, here }: Member): ServiceAtHome => ({ home, service: here });
  return partsApart(afterRules(one), afterRules(other)).length > 0;
}
