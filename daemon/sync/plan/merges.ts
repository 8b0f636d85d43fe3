// Finds services that no consumer at home gets together, and that have one name here. Only services with similar names
// are compared, each by its first instance that consumers can get. Those of another environment have no copies (bars.ts),
// so a service is planned again when one of its namesakes changes.

import { isDeepStrictEqual } from 'node:util';
import { textArgument } from '../../../proto/status/health.ts';
import type { Merge } from '../../model/merge.ts';
import { because, type Reason } from '../../model/reason.ts';
import { withoutVersion, type Instance } from '../../model/service.ts';
import { roughName } from '../rules/dubbo-names.ts';
import type { Derived } from './derived-copies.ts';
import type { Contribution } from './desired.ts';
import { nameAt, type NameHere, type NamingDriver } from './lookup-names.ts';
import { byClaim, isMerge, memberOf, type Member } from './members.ts';
import { describeMerge } from './merge-remedy.ts';
import type { ServicePlan } from './plan.ts';
import type { Plans } from './plans.ts';
import { speakerOf } from './protocols.ts';
import type { SyncState } from './state.ts';

/** The merges under one name, by the contributions that are part of them. */
type Found = ReadonlyMap<Contribution, Merge>;

type NamedMember = Member & NameHere;

export class Merges {
  readonly #state: SyncState;
  readonly #plans: Pick<Plans, 'of'>;
  readonly #driver: NamingDriver;
  /** By key: the `roughName` and the `claimsOf` of each service that has namesakes. */
  readonly #shared = new Map<string, { readonly name: string; readonly claims: string }>();
  /** By key. */
  readonly #bars = new Map<string, readonly Reason[]>();
  /** By `roughName`, as are the next two: those with other `claimsOf`. */
  readonly #changed = new Set<string>();
  readonly #stale = new Set<string>();
  readonly #found = new Map<string, readonly Found[]>();
  readonly #reasons = new Map<Contribution, Reason>();
  readonly #members = new WeakMap<ServicePlan, readonly NamedMember[]>();

  constructor(state: SyncState, plans: Pick<Plans, 'of'>, driver: NamingDriver) {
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

  /** Returns why copies are never offered, once for each name. */
  barred(): readonly Reason[] {
    const byName = Map.groupBy(
      [...this.#bars.values()].flat(),
      (each) => textArgument(each, 'name') ?? '',
    );
    return [...byName.keys()].sort().flatMap((name) => byName.get(name)?.[0] ?? []);
  }

  /** Notes the new plan of a service. */
  planned(plan: ServicePlan): void {
    const { keyText, desired } = plan;
    const { view, desired: all } = this.#state;
    const bars = desired.leftOut.flatMap(({ code, reason }) => (code === 'barred' ? reason : []));
    if (bars.length === 0) this.#bars.delete(keyText);
    else this.#bars.set(keyText, [...new Set(bars)]);
    const before = this.#shared.get(keyText);
    const [first] = all.withAliases(keyText);
    const service = first?.service ?? view.byKey(keyText)?.service;
    const name = service && roughName(service);
    const now =
      name !== undefined && all.bars.hasNamesakes(name, keyText)
        ? { name, claims: claimsOf(plan, this.#state) }
        : undefined;
    if (now === undefined) this.#shared.delete(keyText);
    else this.#shared.set(keyText, now);
    for (const each of [before, now]) {
      if (each === undefined) continue;
      this.#stale.add(each.name);
      if (!isDeepStrictEqual(before, now)) this.#changed.add(each.name);
    }
  }

  /** Compares the services that were planned since the last call. Returns the keys of those to plan again. */
  settle(): readonly string[] {
    const { bars } = this.#state.desired;
    const changed = [...this.#changed].flatMap((name) => [...bars.namesakes(name)]);
    this.#changed.clear();
    for (const name of this.#stale) {
      const found = this.#mergesAmong([...bars.namesakes(name)]);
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
    const byName = Map.groupBy(members, ({ together }) => together);
    return [...byName.values()]
      .map((alike) => this.#mergesOf(alike.sort(byClaim)))
      .filter(({ size }) => size > 0);
  }

  #mergesOf(members: readonly NamedMember[]): Found {
    const families = [...Map.groupBy(members, ({ family }) => family).values()];
    const isTaken = (name: string): boolean => this.#state.desired.bars.isTaken(name);
    const found = new Map<Contribution, Merge>();
    for (const member of members) {
      if (member.contribution === undefined) continue;
      const isOther = (each: Member): boolean => isMerge(member, each);
      const other = families
        .find((some) => some[0]?.family !== member.family && some.some(isOther))
        ?.find(isOther);
      if (other === undefined) continue;
      const { source } = this.#state.rules;
      found.set(
        member.contribution,
        describeMerge(members[0]?.name ?? '', [member, other], source, isTaken),
      );
    }
    return found;
  }

  #membersOf(keyText: string): readonly NamedMember[] {
    const plan = this.#plans.of(keyText)?.plan;
    if (plan === undefined) return [];
    let members = this.#members.get(plan);
    if (members === undefined) this.#members.set(plan, (members = this.#readMembers(plan)));
    return members;
  }

  #readMembers({ keyText, desired }: ServicePlan): readonly NamedMember[] {
    const { view, cluster } = this.#state;
    const { kind, ignoresCase = false } = this.#driver;
    const members: NamedMember[] = [];
    const add = (instance: Instance, member: Member): boolean => {
      const named = nameAt(this.#driver, instance, member.here);
      if (named !== undefined) members.push({ ...member, ...named });
      return named !== undefined;
    };
    const local = view.byKey(keyText);
    if (local !== undefined) {
      const { service } = local;
      const home = { cluster, kind, ignoresCase };
      const known = {
        home,
        service,
        here: service,
        family: withoutVersion(keyText),
        isNative: true,
      };
      for (const native of local.natives.values()) if (add(native, known)) break;
    }
    let last: Contribution | undefined;
    for (const wanted of desired.instances) {
      const { contribution } = wanted;
      if (contribution === last || contribution.aliasOf !== undefined) continue;
      // There may be thousands that only consume.
      if (wanted.endpoints.length === 0) continue;
      const copy = this.#state.desired.build(wanted, 0, local?.service.serviceId ?? '');
      if (add(copy, memberOf(contribution))) last = contribution;
    }
    return members;
  }
}

/** Returns a text that changes with all that a service means for the bars and reserves of its namesakes. */
function claimsOf({ keyText, desired }: ServicePlan, { view, desired: all }: SyncState): string {
  const claims = new Set<string>();
  for (const { peer, source, verdict } of all.withAliases(keyText)) {
    const facts = [verdict.included, peer.isClosed, peer.registryKind, source.instances.size > 0];
    claims.add([peer.cluster, source.serviceId, ...facts].join());
  }
  for (const some of [desired.instances, desired.leftOut]) {
    for (const { source } of some)
      claims.add((source.derived as Derived | undefined)?.protocols[0] ?? '');
  }
  const local = view.byKey(keyText);
  let up = 0;
  for (const native of local?.natives.values() ?? []) {
    claims.add(`native ${speakerOf(native).protocols[0]}`);
    if (native.status === 'UP') up += 1;
  }
  return [...[...claims].sort(), up, (local?.copies.size ?? 0) > 0].join('\n');
}
