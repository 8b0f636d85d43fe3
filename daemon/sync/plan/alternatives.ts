// Knows which services have a working instance, so that a fallback can yield to it (offer.ts). Callers often get several
// services under one name: its versions, or the apps of a registry that has none.

import { serviceCenterKind } from '../../model/frameworks.ts';
import type { Instance, Service } from '../../model/service.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import type { LocalView } from '../local/local-view.ts';
import type { LostCopy } from '../local/lost-copies.ts';
import type { PeerRegistry } from '../peers/peer-registry.ts';
import type { DesiredInstance, DesiredService, LeftOut } from './desired.ts';
import { isDispensable, type RemovalCause } from './guard.ts';
import { lookupName, namingOf, type Naming } from './lookup-names.ts';
import type { Moves } from './moves.ts';
import type { Better } from './offer.ts';

/** The part of `SyncState` that alternatives depend on. */
interface Known {
  readonly view: Pick<LocalView, 'byKey'>;
  readonly peers: Pick<PeerRegistry, 'isPaused'>;
  readonly moves: Pick<Moves, 'isLost'>;
}

/** The part of a `ServicePlan` that they depend on. */
interface Planned {
  readonly keyText: string;
  readonly desired: DesiredService;
  readonly unwanted: readonly { readonly cause: RemovalCause; readonly parked?: LostCopy }[];
}

/** When callers get an instance: it is in the registry, it is about to be written, or that waits for the end of a pause. */
const stages = ['registered', 'wanted', 'paused'] as const;
type Stage = (typeof stages)[number];
/** The stage of the nearest working instance of a service. */
type Working = Stage | undefined;

/** A service that has instances, as it was last planned. */
interface Entry {
  readonly plan: Planned;
  readonly name: string;
  readonly version: string;
  readonly copies: number;
  readonly natives: number;
  readonly working: Working;
  /** One of its standing copies works (removal/standing-copies.ts). */
  readonly standingWorks: boolean;
}

export class Alternatives {
  /** The keys of the services with a copy that is not the only instance of its name. */
  readonly contested = new Set<string>();
  readonly #state: Known;
  readonly #naming: Naming;
  readonly #asksForVersions: boolean;
  readonly #byKey = new Map<string, Entry>();
  /** By name, and then by key. */
  readonly #byName = new Map<string, Map<string, Entry>>();
  /** By service: what its last plan leaves out, and the ids of the dispensable ones once somebody has asked. */
  readonly #leftOut = new Map<string, { all: readonly LeftOut[]; ids?: ReadonlySet<string> }>();

  constructor(state: Known, kind: string) {
    this.#state = state;
    this.#naming = namingOf(kind);
    this.#asksForVersions = kind === serviceCenterKind;
  }

  /**
   * `wanted` are the copies that the service should have, with or without its fallbacks. The result tells what is better
   * than a fallback, among the instances up to a stage.
   */
  betterFor(
    keyText: string,
    service: Service,
    wanted: readonly DesiredInstance[],
  ): (stage: Stage) => Better {
    const own = this.#working(keyText, wanted, this.#byKey.get(keyText)?.standingWorks === true);
    const namesakes = this.#byName.get(lookupName(service, this.#naming));
    const betterAt = (stage: Stage): Better => {
      const counted: readonly Working[] = stages.slice(0, stages.indexOf(stage) + 1);
      if (counted.includes(own)) return 'own-version';
      let better: Better;
      for (const { plan, working, version } of namesakes?.values() ?? []) {
        if (plan.keyText === keyText || !counted.includes(working)) continue;
        if (this.#serves(version, service.version)) return 'own-version';
        better = 'other-version';
      }
      return better;
    };
    const results = new Map<Stage, Better>();
    return (stage) =>
      (results.has(stage) ? results : results.set(stage, betterAt(stage))).get(stage);
  }

  /** Returns the keys of the services with instances that have the same name for callers. */
  around(keyText: string): readonly string[] {
    return [...(this.#byName.get(this.#byKey.get(keyText)?.name ?? '')?.keys() ?? [])];
  }

  /** Whether the last plan of a service leaves this copy out, because callers do not need it. */
  doesWithout(keyText: string, copyId: string): boolean {
    const leftOut = this.#leftOut.get(keyText);
    if (leftOut === undefined) return false;
    leftOut.ids ??= new Set(leftOut.all.filter(isDispensable).map((each) => each.copyId));
    return leftOut.ids.has(copyId);
  }

  /** Takes the new plan of a service. Returns the services that have to be planned again because of it. */
  planned(plan: Planned, standingWorks: boolean): readonly string[] {
    const { keyText } = plan;
    if (plan.desired.leftOut.length === 0) this.#leftOut.delete(keyText);
    else this.#leftOut.set(keyText, { all: plan.desired.leftOut });
    const before = this.#byKey.get(keyText);
    const entry = this.#entryOf(plan, standingWorks, before);
    const { name, version = '' } = entry ?? before ?? {};
    if (name === undefined) return [];
    const namesakes = this.#byName.get(name) ?? new Map<string, Entry>();
    namesakes.delete(keyText);
    const affected =
      entry?.working === before?.working ? [] : this.#dependingOn(version, namesakes);
    if (entry === undefined) {
      this.#byKey.delete(keyText);
      this.contested.delete(keyText);
    } else {
      this.#byKey.set(keyText, entry);
      namesakes.set(keyText, entry);
      if (standingWorks !== (before?.standingWorks ?? false)) affected.push(entry);
    }
    if (namesakes.size === 0) this.#byName.delete(name);
    else this.#byName.set(name, namesakes);
    // Each entry has an instance, so among three or more, the others stay as contested as they were.
    for (const each of namesakes.size <= 2 ? namesakes.values() : entry ? [entry] : []) {
      const hasRival = namesakes.size > 1 || each.copies + each.natives > 1;
      if (each.copies > 0 && hasRival) this.contested.add(each.plan.keyText);
      else this.contested.delete(each.plan.keyText);
    }
    return affected.flatMap((each) => (each.copies > 0 ? each.plan.keyText : []));
  }

  /** Whether an instance of one version does for callers of another. Nobody is pinned to the version of one that has none. */
  #serves(version: string, asked: string): boolean {
    if (asked === version || asked === defaultKey.version) return true;
    return version === defaultKey.version && !this.#asksForVersions;
  }

  /** Returns the services whose fallbacks may care whether a namesake of this version works. */
  #dependingOn(version: string, namesakes: ReadonlyMap<string, Entry>): Entry[] {
    // With two that work, each has another version to yield to anyway.
    let registered = 0;
    for (const { working } of namesakes.values())
      if (working === 'registered' && ++registered === 2) break;
    return [...namesakes.values()].filter(
      (each) => registered < 2 || this.#serves(version, each.version),
    );
  }

  #entryOf(plan: Planned, standingWorks: boolean, before?: Entry): Entry | undefined {
    const { keyText, desired, unwanted } = plan;
    const local = this.#state.view.byKey(keyText);
    const withheld = desired.leftOut.filter(({ code }) => code === 'fallback');
    const copies =
      desired.instances.length +
      withheld.length +
      unwanted.filter(({ cause }) => cause.kind !== 'decision').length;
    const natives = local?.natives.size ?? 0;
    const service =
      (desired.instances[0] ?? withheld[0])?.contribution.service ??
      (local ?? unwanted[0]?.parked?.local)?.service;
    if (service === undefined || copies + natives === 0) return undefined;
    const name = before?.name ?? lookupName(service, this.#naming);
    const working = this.#working(keyText, desired.instances, standingWorks);
    return { plan, name, version: service.version, copies, natives, working, standingWorks };
  }

  #working(keyText: string, wanted: readonly DesiredInstance[], standingWorks: boolean): Working {
    if (standingWorks) return 'registered';
    const { view, peers, moves } = this.#state;
    const local = view.byKey(keyText);
    for (const native of local?.natives.values() ?? []) {
      if (isCallable(native) && local && !moves.isLost(local.service, native)) return 'registered';
    }
    let working: Working;
    for (const each of wanted) {
      if (each.fallback !== undefined || !isCallable(each) || each.source.unproven) continue;
      if (local?.copies.get(each.copyId)?.instance.status === 'UP') return 'registered';
      if (working !== 'wanted')
        working = peers.isPaused(each.contribution.peer.cluster) ? 'paused' : 'wanted';
    }
    return working;
  }
}

/** A fallback that callers have only yields to what they have too, because a write may be late, or refused. */
export function stageToYieldTo(isRegistered: boolean): Stage {
  return isRegistered ? 'registered' : 'wanted';
}

/** An instance without endpoints is only a consumer. */
export function isCallable({ status, endpoints }: Pick<Instance, 'status' | 'endpoints'>): boolean {
  return status === 'UP' && endpoints.length > 0;
}
