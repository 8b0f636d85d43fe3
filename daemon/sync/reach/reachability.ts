// Finds out whether callers can reach the copies, by probing them, and tells the plans (plan/offer.ts). Only the leader
// probes, and only copies that a site exports or that exist here.

import { privateNetworkOf } from '../../model/network.ts';
import { because, type Reason } from '../../model/reason.ts';
import type { Instance } from '../../model/service.ts';
import { overrideKeys, type OverrideStore } from '../../store/overrides.ts';
import { hostPort } from '../../support/address.ts';
import type { Timer } from '../../support/clock.ts';
import type { PeerState } from '../peers/peer-state.ts';
import type { ProbeResult } from '../peers/prober.ts';
import { lookMs } from '../plan/absence-watch.ts';
import type { AddressedCopy, ProbedCopy } from '../plan/desired.ts';
import type { DirtySet } from '../plan/dirty-set.ts';
import type { AddressFacts } from '../plan/offer.ts';
import type { ServicePlan } from '../plan/plan.ts';
import { reconnectMs } from '../rules/absence.ts';
import {
  calledEndpoints,
  hostLocalReason,
  hostOf,
  type ProbeTarget,
} from '../rules/address-scope.ts';
import type { Probe } from '../types.ts';
import { DarkWatch, isInDoubt, type Sample } from './dark-watch.ts';
import { Findings, isProven, reasonOf, wayOf } from './findings.ts';
import { otherCopies, ProbeOrder, type OrderOptions } from './probe-order.ts';
import { targetsOf } from './probed-copies.ts';

/** Between two probes. */
const pauseMs = 200;
/** Each looks at all copies of its site, and hundreds of sites may fall silent together. */
const maxNewWatches = 20;
/** Dead copies are found one after the other, and shared together. */
const shareEveryMs = 2_000;

/** Where the syncers of a site are, if that says something about the addresses of its instances. */
export type Place = 'this-machine' | 'edge' | undefined;

/** Why a copy is unreachable, and since when we know it, in milliseconds since 1970. */
export interface Unreachable {
  readonly reason: Reason;
  readonly sinceMs: number;
}

interface ReachabilityOptions extends OrderOptions {
  readonly peers: ReadonlyMap<string, PeerState>;
  readonly overrides: Pick<OverrideStore, 'putState' | 'deleteState'>;
  readonly placeOf: (site: string) => Place;
  readonly hasAnnouncedStop: (peer: PeerState) => boolean;
  readonly isLeader: () => boolean;
  readonly dirty: Pick<DirtySet, 'has' | 'mark' | 'markPeer'>;
}

/** An attempt that a person has asked for. */
interface Trial {
  readonly site: string;
  readonly keyText: string;
  readonly instanceId: string;
  readonly target: ProbeTarget;
  readonly result: ProbeResult;
}

export class Reachability {
  readonly #options: ReachabilityOptions;
  readonly #order: ProbeOrder;
  /** All by site. */
  readonly #findings = new Map<string, Findings>();
  readonly #watches = new Map<string, DarkWatch>();
  readonly #places = new Map<string, Place>();
  readonly #shared = new Map<string, string | undefined>();
  readonly #unshared = new Set<string>();
  #sharedMs = -Infinity;
  #isSamplesTurn = false;
  #timer: Timer | undefined;

  constructor(options: ReachabilityOptions) {
    this.#options = options;
    this.#order = new ProbeOrder(options, {
      all: this.#findings,
      of: (site) => this.#of(site),
      isReachable: (site) => this.#watches.get(site)?.isLit ?? true,
      isWhole: (site) => options.peers.get(site)?.position !== undefined,
      forgotten: (site, keyText) => this.#changed(site, [keyText]),
    });
  }

  load(saved: ReadonlyMap<string, string>): void {
    for (const [key, value] of saved) this.overrideChanged(key, value);
  }
  /** Begins to probe if something is due. It has no timer of its own while nothing is, so an idle syncer wakes no more often. */
  look(): void {
    if (this.#timer === undefined) this.#tick();
  }
  stop(): void {
    this.#timer?.cancel();
    if (this.#options.isLeader()) this.#share();
  }

  /** Follows the leader. Returns whether the override was about probes. */
  overrideChanged(key: string, value: string | undefined): boolean {
    if (!key.startsWith(overrideKeys.probes)) return false;
    const site = key.slice(overrideKeys.probes.length);
    if (this.#shared.get(site) === value) return true;
    this.#shared.set(site, value);
    if (this.#options.isLeader()) this.#unshared.add(site);
    else {
      this.#of(site).takeShared(value);
      this.#options.dirty.markPeer(site);
    }
    return true;
  }

  planned(plan: ServicePlan): void {
    if (this.#options.isLeader()) this.#order.planned(plan);
  }

  addressFacts(site: string, copy: AddressedCopy): AddressFacts {
    const findings = this.#findings.get(site);
    const failure = findings?.failureOf(copy);
    const place = this.#placeOf(site);
    return {
      failedProbes: failure !== undefined && isProven(failure) ? reasonOf(failure) : undefined,
      dark: findings?.dark && this.#darknessOf(site, findings.dark),
      hostLocal: copy.isHostLocal ? hostLocalReason(copy.endpoints) : undefined,
      isSameMachine: place === 'this-machine',
      privateAddress: place === 'edge' ? this.#privateReason(site, copy) : undefined,
    };
  }

  /** Returns why a copy is unreachable, even if the route may be at fault; `undefined` if that is not known. */
  findingOf(site: string, copy: ProbedCopy): Unreachable | undefined {
    const obstacle = copy.route?.obstacle;
    if (obstacle !== undefined) return { reason: obstacle.reason, sinceMs: obstacle.since.dateMs };
    const findings = this.#findings.get(site);
    const failure = findings?.failureOf(copy);
    if (failure === undefined || findings?.isTold(failure) !== true) return undefined;
    return { reason: reasonOf(failure), sinceMs: failure.since.pastMs };
  }

  /** Returns the last attempt to connect to a copy of this site, or why there was none. */
  probeOf(site: string, copy: ProbedCopy): Probe {
    const { prober, isLeader, routeProber } = this.#options;
    const findings = this.#findings.get(site);
    const failure = findings?.failureOf(copy);
    if (failure !== undefined)
      return { result: failure.answer, address: failure.address, atMs: failure.last.pastMs };
    const targets = copy.route && !routeProber ? [] : targetsOf(prober, { site, copy });
    for (const target of targets) {
      const atMs = findings?.answers.get(wayOf(target))?.at.pastMs;
      const address = hostPort(target.host, target.port);
      if (atMs !== undefined) return { result: 'open', address, atMs };
    }
    if (!isLeader()) return { result: 'not-leader' };
    return { result: targets.length > 0 ? 'not-yet' : 'never' };
  }

  /** The same for a copy that its site does not offer now. */
  formerProbeOf(site: string, { instanceId: copyId, endpoints }: Instance): Probe {
    const probe = this.probeOf(site, { copyId, endpoints });
    return probe.atMs === undefined ? { result: 'not-offered' } : probe;
  }

  /**
   * An answer ends a finding at once. A failure only counts as the first one, so that asking again proves
   * nothing, but people are told of it at once.
   */
  noteTrial(trials: readonly Trial[]): void {
    const open = new Set(trials.flatMap((each) => (each.result === 'open' ? each.instanceId : [])));
    for (const { site, keyText, instanceId, target, result } of trials) {
      const found = this.#order.find(site, keyText, instanceId);
      if (found === undefined) continue;
      const isFirst = !open.has(instanceId) && this.#of(site).failureOf(found.copy) === undefined;
      if (result === 'open' || isFirst) this.#note({ ...found, target }, result);
      const failure = open.has(instanceId) ? undefined : this.#of(site).failureOf(found.copy);
      if (failure === undefined || failure.isShown === true) continue;
      failure.isShown = calledEndpoints(found.copy.endpoints).includes(target.endpoint);
      this.#changed(site, [keyText]);
    }
  }

  /** Returns how many addresses of a site answered recently. */
  answeredOf(site: string): number {
    return this.#findings.get(site)?.answers.size ?? 0;
  }

  #tick(): void {
    const { clock, isLeader, prober, peers } = this.#options;
    this.#reviewSites();
    const isProbing = isLeader() && prober.isOn && this.#probeNext();
    if (isLeader() && clock.monotonicMs() >= this.#sharedMs + shareEveryMs) this.#share();
    const isFallingSilent = (site: string): boolean =>
      Math.abs((peers.get(site)?.silentForMs ?? 0) - reconnectMs) <= lookMs;
    const isBusy =
      isProbing || this.#order.running.size > 0 || [...this.#watches.keys()].some(isFallingSilent);
    this.#timer = isBusy ? clock.after(pauseMs, () => this.#tick()) : undefined;
  }

  #reviewSites(): void {
    const { peers, placeOf, dirty, isLeader, clock } = this.#options;
    for (const [site, place] of this.#places) {
      if (placeOf(site) === place) continue;
      this.#places.delete(site);
      dirty.markPeer(site);
    }
    if (!isLeader()) this.#watches.clear();
    const most = this.#watches.size + maxNewWatches;
    for (const [site, peer] of isLeader() ? peers : []) {
      // Copies of a site that never connected may belong to another syncer (plan/orphaned-copies.ts).
      const isWatched = isInDoubt(peer) && peer.lastHeardMs !== undefined && !peer.isClosed;
      if (isWatched && !this.#watches.has(site)) {
        if (this.#watches.size >= most) continue;
        this.#watches.set(site, new DarkWatch(clock, () => this.#order.samplesOf(site)));
      }
      if (!isWatched && this.#watches.delete(site)) this.#findings.get(site)?.retryAll();
      this.#judge(peer);
    }
    for (const [site, { answers }] of this.#findings) {
      for (const [way, { at }] of answers) {
        if (at.agoMs < 2 * otherCopies.everyMs) break;
        answers.delete(way);
      }
      if (peers.get(site)?.closed !== 'retired') continue;
      this.#findings.delete(site);
      this.#unshared.add(site);
    }
  }

  #judge(peer: PeerState): void {
    const { cluster: site } = peer;
    const before = this.#findings.get(site)?.dark;
    const { hasAnnouncedStop, placeOf } = this.#options;
    const facts = { hasAnnouncedStop: hasAnnouncedStop(peer), isEdge: placeOf(site) === 'edge' };
    const dark = this.#watches.get(site)?.judge(peer, facts, this.#of(site));
    if (dark === before) return;
    this.#of(site).dark = dark;
    this.#unshared.add(site);
    this.#share();
    this.#options.dirty.markPeer(site);
  }

  /** Begins the next probe. Returns false if none is due. */
  #probeNext(): boolean {
    const nowMs = this.#options.clock.monotonicMs();
    const watches = [...this.#watches.values()];
    const [due] = watches.filter(({ dueMs }) => dueMs <= nowMs).sort((a, b) => a.dueMs - b.dueMs);
    // Many silent sites must not keep the copies of the others from being probed.
    this.#isSamplesTurn = !this.#isSamplesTurn;
    const urgent = watches.find(({ isUrgent }) => isUrgent);
    const copy = (urgent ?? (this.#isSamplesTurn && due)) ? undefined : this.#order.next();
    const watch = copy === undefined ? (urgent ?? due) : undefined;
    const sample = copy ?? watch?.take();
    if (sample !== undefined) void this.#probe(sample, watch);
    return (sample ?? watch) !== undefined;
  }

  async #probe(sample: Sample, watch: DarkWatch | undefined): Promise<void> {
    const { prober, routeProber, peers } = this.#options;
    const { site, copy, target } = sample;
    this.#order.running.add(copy.copyId);
    this.#of(site).noteStart(target);
    const result = await prober.once(async (round) =>
      target.through === undefined ? round.probe(target) : routeProber?.probe(target.through),
    );
    this.#order.running.delete(copy.copyId);
    if (result === undefined) return;
    // A line that is down is not the fault of any copy.
    const isOfCopy = watch === undefined && (this.#watches.get(site)?.isLit ?? true);
    if (result === 'open' || isOfCopy) this.#note(sample, result);
    watch?.note(sample, result === 'open');
    const peer = watch && peers.get(site);
    if (peer !== undefined) this.#judge(peer);
  }

  #note(sample: Sample, result: ProbeResult): void {
    const { site, keyText, target } = sample;
    const findings = this.#of(site);
    if (result === 'open') {
      const { hasAnswered } = findings;
      const changed = findings.noteAnswer(sample, target);
      if (changed.length > 0 || !hasAnswered) this.#changed(site, changed);
    } else if (findings.noteFailure(sample, target, result)) this.#changed(site, [keyText]);
  }

  #changed(site: string, keys: readonly string[]): void {
    this.#unshared.add(site);
    for (const keyText of keys) this.#options.dirty.mark(keyText);
  }

  #share(): void {
    const { overrides, clock } = this.#options;
    for (const site of this.#unshared) {
      const value = this.#findings.get(site)?.toShared();
      if (value === this.#shared.get(site)) continue;
      this.#shared.set(site, value);
      this.#sharedMs = clock.monotonicMs();
      if (value === undefined) overrides.deleteState(overrideKeys.probes + site);
      else overrides.putState(overrideKeys.probes + site, value);
    }
    this.#unshared.clear();
  }

  #darknessOf(site: string, dark: 'probed' | 'silent'): AddressFacts['dark'] {
    if (this.#options.peers.get(site)?.streamState === 'connected') return undefined;
    return { reason: because('dark', { cluster: site, how: dark }), isProbed: dark === 'probed' };
  }

  #privateReason(site: string, { endpoints, isAsRegistered }: AddressedCopy): Reason | undefined {
    const hosts = isAsRegistered ? calledEndpoints(endpoints).map(hostOf) : [];
    const isHidden = (host: string): boolean =>
      privateNetworkOf(host) !== undefined && !this.#options.prober.mayProbe(site, host);
    const [host] = hosts;
    return host !== undefined && hosts.every(isHidden)
      ? because('edge-private', { host, cluster: site })
      : undefined;
  }

  /** Remembers what plans were told, so that they are planned again if it changes. */
  #placeOf(site: string): Place {
    if (!this.#places.has(site)) this.#places.set(site, this.#options.placeOf(site));
    return this.#places.get(site);
  }

  #of(site: string): Findings {
    const findings = this.#findings.get(site) ?? new Findings(this.#options.clock);
    this.#findings.set(site, findings);
    return findings;
  }
}
