// What the local registry should contain, service by service: the instances that peers export, after import rules,
// absence policies and conflict rules.

import { because, verbatim, type Reason } from '../../model/reason.ts';
import { RecordError } from '../../model/record-codec.ts';
import {
  serviceKeyText,
  serviceTitle,
  withoutVersion,
  type Instance,
  type Service,
} from '../../model/service.ts';
import { readInstanceStamp } from '../../model/stamp.ts';
import type { Clock } from '../../support/clock.ts';
import { ownText } from '../../support/compact-strings.ts';
import { absencePhase, leaseSecondsFor, type AbsencePhase } from '../rules/absence.ts';
import { losingClaims } from './conflicts.ts';
import {
  asAdopted,
  buildCopy,
  copyHash,
  copyInstanceId,
  endpointKeys,
  type CopyOptions,
} from '../rules/copy.ts';
import type { LocalView } from '../local/local-view.ts';
import { originalOf, type PeerInstance, type PeerService } from '../peers/peer-records.ts';
import type { PeerState } from '../peers/peer-state.ts';
import { hostLocalReason } from '../rules/address-scope.ts';
import { Fallbacks } from './fallback.ts';
import type { Moves } from './moves.ts';
import { choiceFor, type CompiledRules, type RuleVerdict } from '../rules/rules.ts';

/** A peer's service, and the local service that its instances go to. */
export interface Contribution {
  readonly peer: PeerState;
  readonly source: PeerService;
  readonly verdict: RuleVerdict;
  /** The service as the peer exports it. */
  readonly exported: Service;
  /** The service under its local name. */
  readonly service: Service;
  readonly keyText: string;
}

/** A copy that should exist. */
export interface DesiredInstance {
  readonly contribution: Contribution;
  readonly source: PeerInstance;
  readonly copyId: string;
  /** `copyHash` of the wanted content. */
  readonly hash: number;
  /** The copy whose id it keeps. */
  readonly adopted: Instance | undefined;
  readonly quarantined: boolean;
  /** Why it is kept although its origin is silent, or stopped listing it without proof. */
  readonly kept: Reason | undefined;
  /** Set if a rule marks the copy out of service because it is unreachable. */
  readonly marked: Reason | undefined;
  /** `endpointKeys` of the copy. */
  readonly endpoints: readonly string[];
  /** All endpoints are local to their machine, such as 127.0.0.1. */
  readonly isHostLocal: boolean;
}

/** Identifies a copy as it was probed: `source` changes if its instance registers again. */
export type ProbedCopy = Pick<DesiredInstance, 'copyId' | 'endpoints' | 'source'>;

/** An instance of a peer that gets no copy, and why. */
export interface LeftOut {
  readonly contribution: Contribution;
  readonly source: PeerInstance;
  readonly copyId: string;
  readonly code:
    | 'import-rule'
    | 'conflict'
    | 'other-tool'
    | 'expired'
    | 'unreadable'
    | 'echo'
    | 'unreachable'
    | 'twin';
  readonly reason: Reason;
  readonly endpoints: readonly string[];
  readonly isHostLocal: boolean;
}

export interface DesiredService {
  readonly instances: readonly DesiredInstance[];
  readonly leftOut: readonly LeftOut[];
}

/** Derived from the payload of a peer's instance, and cached with it until the payload or the rules change. */
interface Derived {
  readonly rulesVersion: number;
  readonly quarantined: boolean;
  readonly adopted: Instance | undefined;
  readonly copyId: string;
  readonly hash: number;
  readonly endpoints: readonly string[];
  readonly isHostLocal: boolean;
  readonly problem:
    { readonly code: 'import-rule' | 'unreadable' | 'echo'; readonly reason: Reason } | undefined;
}

type CopyContent = Pick<CopyOptions, 'quarantined' | 'epoch' | 'localServiceId' | 'copyId'>;

let rulesVersions = 0;

export interface DesiredOptions {
  readonly normalise: (instance: Instance) => Instance;
  /** Copies get at least this lease, even if their policy is shorter. */
  readonly minLeaseSeconds: number;
  /** Returns why a copy cannot be reached, if connecting to it has failed. */
  readonly whyUnreachable: (copy: ProbedCopy) => Reason | undefined;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly view: Pick<LocalView, 'adopted'>;
  readonly moves: Pick<Moves, 'twinsIn' | 'isLost' | 'withStandIn'>;
}

/** The desired content of the registry under one set of rules. */
export class DesiredState {
  readonly rules: CompiledRules;
  readonly #version = ++rulesVersions;
  readonly #normalise: (instance: Instance) => Instance;
  readonly #byKey = new Map<string, Set<Contribution>>();
  /** `withoutVersion` → the keys of all versions that peers export. */
  readonly #versions = new Map<string, Set<string>>();
  readonly #bySource = new Map<PeerService, Contribution>();

  readonly #fallbacks: Fallbacks;
  readonly #minLeaseSeconds: number;
  readonly #whyUnreachable: DesiredOptions['whyUnreachable'];
  readonly #view: DesiredOptions['view'];
  readonly #moves: DesiredOptions['moves'];

  constructor(
    rules: CompiledRules,
    { normalise, minLeaseSeconds, whyUnreachable, clock, view, moves }: DesiredOptions,
  ) {
    this.rules = rules;
    this.#normalise = normalise;
    this.#minLeaseSeconds = minLeaseSeconds;
    this.#whyUnreachable = whyUnreachable;
    this.#view = view;
    this.#moves = moves;
    this.#fallbacks = new Fallbacks(clock);
  }

  /** Takes a changed service of a peer; returns the keys of the affected local services. */
  refresh(peer: PeerState, source: PeerService): readonly string[] {
    const before = this.#bySource.get(source);
    const record = source.record;
    if (record === undefined) {
      if (before !== undefined) this.#detach(before);
      return before === undefined ? [] : [before.keyText];
    }
    const { service: exported } = record;
    if (before?.exported === exported) return [before.keyText];
    const verdict = this.rules.importVerdict(exported, peer.cluster);
    const service = verdict.rename?.(exported, peer.cluster) ?? exported;
    const keyText = serviceKeyText(service);
    if (before !== undefined) this.#detach(before);
    if (before?.verdict !== verdict || verdict.choose !== undefined) {
      // Tags and properties of the service may have changed what rules do to its instances.
      for (const instance of source.instances.values()) instance.derived = undefined;
    }
    const contribution = { peer, source, verdict, exported, service, keyText };
    this.#bySource.set(source, contribution);
    const set = this.#byKey.get(keyText);
    if (set === undefined) this.#addKey(keyText, contribution);
    else set.add(contribution);
    return before === undefined || before.keyText === keyText
      ? [keyText]
      : [before.keyText, keyText];
  }

  keys(): Iterable<string> {
    return this.#byKey.keys();
  }
  contributionOf(source: PeerService): Contribution | undefined {
    return this.#bySource.get(source);
  }
  /** Returns what peers contribute to a local service, including what a rule excludes. */
  contributions(keyText: string): Iterable<Contribution> {
    return this.#byKey.get(keyText) ?? [];
  }

  /** Returns the keys of all versions of this service that peers export. */
  versionsOf(keyText: string): Iterable<string> {
    return this.#versions.get(withoutVersion(keyText)) ?? [];
  }
  /** Yields the ids of all copies that a service may get, before conflicts are resolved. */
  *copyIds(keyText: string): Iterable<string> {
    for (const contribution of this.contributions(keyText)) {
      const { peer, source, verdict } = contribution;
      if (!verdict.included || peer.isClosed) continue;
      for (const instance of source.instances.values()) {
        if (instance.unproven) continue;
        yield (
          (instance.derived as Derived | undefined)?.copyId ?? this.copyId(contribution, instance)
        );
      }
    }
  }
  copyId(contribution: Contribution, source: PeerInstance): string {
    const { cluster } = contribution.peer;
    const { serviceId } = contribution.source;
    return (
      this.#adoptedOf(contribution, source)?.instanceId ??
      copyInstanceId({ cluster, serviceId, instanceId: source.instanceId })
    );
  }

  /** Returns what should be in the service `keyText`; `view` is what is there now. */
  desired(keyText: string, view: Pick<LocalView, 'byKey' | 'versionsOf'>): DesiredService {
    const local = view.byKey(keyText);
    const { instances: offered, leftOut, clusters } = this.#offered(keyText, view);
    const without = (
      all: readonly DesiredInstance[],
      code: LeftOut['code'],
      lost: ReadonlyMap<string, Reason>,
    ): readonly DesiredInstance[] => {
      if (lost.size === 0) return all;
      return all.filter((instance) => {
        const reason = lost.get(instance.copyId);
        if (reason !== undefined) leftOut.push({ ...instance, code, reason });
        return reason === undefined;
      });
    };
    const twins = this.#moves.twinsIn(
      keyText,
      offered,
      (key) => this.#offered(key, view).instances,
    );
    const instances = without(offered, 'twin', twins);
    const natives = local?.natives;
    if (clusters.size < 2 && (natives === undefined || natives.size === 0)) {
      return { instances, leftOut };
    }
    const replaced = new Set(this.#moves.withStandIn(natives?.values() ?? [], instances));
    const nativeEndpoints = new Set<string>();
    for (const native of natives?.values() ?? []) {
      if (local !== undefined && this.#moves.isLost(local.service, native)) continue;
      if (replaced.has(native)) continue;
      for (const endpoint of endpointKeys(native)) nativeEndpoints.add(endpoint);
    }
    const lost = losingClaims(
      instances.map((instance) => {
        const { contribution, copyId, endpoints } = instance;
        return {
          cluster: contribution.peer.cluster,
          confirmed: isConfirmed(instance),
          present: local?.copies.has(copyId) === true,
          copyId,
          endpoints,
        };
      }),
      nativeEndpoints,
    );
    return { instances: without(instances, 'conflict', lost), leftOut };
  }

  /** Returns what peers offer for a service under the rules, before instances with the same address are compared. */
  #offered(keyText: string, view: Pick<LocalView, 'versionsOf'>) {
    const instances: DesiredInstance[] = [];
    const leftOut: LeftOut[] = [];
    const clusters = new Set<string>();
    for (const contribution of this.contributions(keyText)) {
      clusters.add(contribution.peer.cluster);
      const { reserve } = contribution.verdict;
      const enough = this.#fallbacks.enough(keyText, reserve, view.versionsOf(keyText));
      this.#collect(contribution, enough, instances, leftOut);
    }
    return { instances, leftOut, clusters };
  }

  /** Builds the content of a copy; throws `RecordError` if the payload cannot be read. */
  build(wanted: DesiredInstance, epoch: number, localServiceId: string): Instance {
    const { contribution, source, quarantined, copyId, adopted } = wanted;
    const options = { quarantined, epoch, localServiceId, copyId };
    // With the id that is in memory already.
    const original = { ...originalOf(source), instanceId: source.instanceId };
    const copy = this.#copy(contribution, original, options, adopted);
    // The same for endpoints. Also, a list that a driver has filtered keeps room for 17 entries, and this one does not.
    const endpoints = copy.endpoints.map((endpoint, index) => {
      const cached = wanted.endpoints[index];
      return cached === endpoint ? cached : endpoint;
    });
    return { ...copy, endpoints };
  }

  #copy(
    contribution: Contribution,
    original: Instance,
    options: CopyContent,
    adopted: Instance | undefined,
  ): Instance {
    const copy = copyOf(contribution, original, options, this.#minLeaseSeconds);
    if (adopted === undefined) return this.#normalise(copy);
    // An announced absence needs the longer lease.
    const check = this.#minLeaseSeconds === 0 ? adopted.healthCheck : undefined;
    return this.#normalise(asAdopted(copy, adopted.instanceId, check));
  }

  #adoptedOf({ peer, source }: Contribution, { instanceId }: PeerInstance): Instance | undefined {
    const copy = this.#view.adopted(peer.cluster, instanceId);
    if (copy === undefined) return undefined;
    // The Go syncer has its own ids for the services of a Eureka, so an unknown id proves nothing.
    const named = peer.service(copy.stamp.originService);
    const isOfOther = named !== source && named?.instances.has(instanceId) === true;
    return isOfOther ? undefined : copy.instance;
  }

  #collect(
    contribution: Contribution,
    enough: number | undefined,
    instances: DesiredInstance[],
    leftOut: LeftOut[],
  ): void {
    const { peer, source, verdict } = contribution;
    if (peer.isClosed) return;
    const phase = absencePhase(verdict.absence, peer);
    const quarantined = phase.phase === 'quarantined';
    for (const instance of source.instances.values()) {
      const derived = this.#derive(contribution, instance, quarantined);
      const { copyId, adopted, problem, endpoints, isHostLocal } = derived;
      const out = (code: LeftOut['code'], reason: Reason): void => {
        const left = { contribution, source: instance, copyId, endpoints, isHostLocal };
        leftOut.push({ ...left, code, reason });
      };
      const marked =
        verdict.unreachable === 'show' ? undefined : this.#unreachableReason(derived, instance);
      if (!verdict.included) out('import-rule', because('excluded', { rule: verdict.ruleName }));
      else if (problem !== undefined) out(problem.code, problem.reason);
      else if (phase.phase === 'expired') {
        const { cluster } = peer;
        out('expired', because('policy-over', { cluster, policy: verdict.absence.kind }));
      } else if (enough !== undefined) {
        out('import-rule', because('reserve', { natives: enough, rule: verdict.ruleName }));
      } else if (marked !== undefined && verdict.unreachable === 'leave-out') {
        out('unreachable', marked);
      } else {
        const kept = keptBecause(phase, instance, peer);
        const isOut = quarantined || marked !== undefined;
        const { hash } =
          isOut === quarantined ? derived : this.#read(contribution, instance, isOut);
        // Without a spread, which would take more memory and time for each of 150,000 copies.
        instances.push({
          contribution,
          source: instance,
          copyId,
          hash,
          adopted,
          quarantined: isOut,
          kept,
          marked,
          endpoints,
          isHostLocal,
        });
      }
    }
  }

  #unreachableReason(
    { copyId, endpoints, isHostLocal }: Derived,
    source: PeerInstance,
  ): Reason | undefined {
    return isHostLocal
      ? hostLocalReason(endpoints)
      : this.#whyUnreachable({ copyId, endpoints, source });
  }

  #derive(contribution: Contribution, source: PeerInstance, quarantined: boolean): Derived {
    const cached = source.derived as Derived | undefined;
    const isCurrent =
      cached?.rulesVersion === this.#version &&
      cached.quarantined === quarantined &&
      cached.adopted === this.#adoptedOf(contribution, source);
    if (isCurrent) return cached;
    const derived = this.#read(contribution, source, quarantined);
    source.derived = derived;
    return derived;
  }

  #read(contribution: Contribution, source: PeerInstance, quarantined: boolean): Derived {
    const rulesVersion = this.#version;
    const adopted = this.#adoptedOf(contribution, source);
    const copyId = this.copyId(contribution, source);
    const unusable = (code: NonNullable<Derived['problem']>['code'], reason: Reason): Derived => {
      const nothing = { hash: 0, endpoints: [], isHostLocal: false };
      return { rulesVersion, quarantined, adopted, copyId, ...nothing, problem: { code, reason } };
    };
    try {
      const original = originalOf(source);
      if (original.instanceId !== source.instanceId) {
        return unusable('unreadable', because('other-id'));
      }
      const stamp = readInstanceStamp(original.properties);
      if (stamp !== undefined) {
        return unusable('echo', because('echo', { cluster: stamp.originCluster }));
      }
      const { verdict, exported } = contribution;
      const choice = choiceFor(verdict, original, exported);
      if (!choice.included) {
        return unusable('import-rule', because('excluded', { rule: choice.ruleName }));
      }
      const options = { quarantined, epoch: 0, localServiceId: '', copyId };
      const copy = this.#copy(contribution, original, options, adopted);
      const endpoints = endpointKeys(copy).map(ownText);
      const isHostLocal = hostLocalReason(endpoints) !== undefined;
      const hash = copyHash(copy);
      const problem = undefined;
      return { rulesVersion, quarantined, adopted, copyId, hash, endpoints, isHostLocal, problem };
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
      return unusable('unreadable', verbatim(error.message));
    }
  }

  #detach(contribution: Contribution): void {
    this.#bySource.delete(contribution.source);
    const set = this.#byKey.get(contribution.keyText);
    set?.delete(contribution);
    if (set?.size !== 0) return;
    this.#byKey.delete(contribution.keyText);
    const name = withoutVersion(contribution.keyText);
    const versions = this.#versions.get(name);
    versions?.delete(contribution.keyText);
    if (versions?.size === 0) this.#versions.delete(name);
  }

  #addKey(keyText: string, contribution: Contribution): void {
    this.#byKey.set(keyText, new Set([contribution]));
    const name = withoutVersion(keyText);
    const versions = this.#versions.get(name);
    if (versions === undefined) this.#versions.set(name, new Set([keyText]));
    else versions.add(keyText);
  }
}

/** Returns the copy of `original` under the rules of its service, before the driver normalises it. */
export function copyOf(
  { peer, verdict }: Contribution,
  original: Instance,
  options: CopyContent,
  minLeaseSeconds = 0,
): Instance {
  return buildCopy(original, {
    ...options,
    cluster: peer.cluster,
    endpoints: verdict.endpoints,
    leaseSeconds: Math.max(minLeaseSeconds, leaseSecondsFor(verdict.absence)),
  });
}

/** Whether the origin currently confirms this instance. Data from before a silence may be outdated. */
export function isConfirmed({ kept, contribution }: DesiredInstance): boolean {
  return kept === undefined && contribution.peer.provesAbsence;
}

/** Whether the instance came with a whole export, and not as a change that somebody may be waiting for. */
export function isFromSnapshot({ source }: DesiredInstance): boolean {
  return source.receivedAtMs === 0;
}

/** Returns the name at the origin, if a rule here has renamed the service. */
export function formerName({ exported, keyText }: Contribution): string | undefined {
  return serviceKeyText(exported) === keyText ? undefined : serviceTitle(exported);
}

function keptBecause(
  phase: AbsencePhase,
  instance: PeerInstance,
  peer: PeerState,
): Reason | undefined {
  if (phase.phase !== 'present') {
    const endless = phase.phase === 'expired' || phase.remainingMs === undefined;
    const { cluster, linkState: state } = peer;
    return because(endless ? 'kept-endless' : 'kept', { cluster, state });
  }
  return instance.unproven ? because('unproven-snapshot') : undefined;
}
