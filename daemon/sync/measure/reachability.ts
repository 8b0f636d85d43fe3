// Finds out whether consumers can call the copies, by probing one now and then. It probes only copies that a peer
// exports and that exist here, one at a time, and so rarely that no firewall takes it for a port scan.

import { because, type Reason } from '../../model/reason.ts';
import type { Instance } from '../../model/service.ts';
import { hasSameEndpoints } from '../../registry/codec/instance-fields.ts';
import { hostPort } from '../../support/address.ts';
import type { Clock } from '../../support/clock.ts';
import type { ProbeLane, ProbeResult, ProbeRound, Prober } from '../peers/prober.ts';
import type { ProbedCopy } from '../plan/desired.ts';
import type { ServicePlan } from '../plan/plan.ts';
import type { RouteProber } from '../routes/route-prober.ts';
import type { ProbeTarget } from '../rules/address-scope.ts';
import { endpointKeys } from '../rules/copy.ts';
import type { Probe } from '../types.ts';

const pauseMs = 2_000;
/** The pause after a failed probe, or when there is nothing to probe. Failed connections are what firewalls count. */
const longPauseMs = 30_000;
/** When a copy that answered is probed again. */
const answerTtlMs = 3_600_000;
/** When a copy that failed is probed again; the delay doubles each time. */
const firstRetryMs = 60_000;
const maxRetryMs = 6 * 3_600_000;
/** The limit while no other copy of its site answers: then the network may be at fault, and could be repaired soon. */
const maxUnprovenRetryMs = 600_000;
/** After this many failures in a row a copy counts as unreachable. A single one may be a restart. */
const failureThreshold = 2;
const maxEndpoints = 2;
/** How many sites, services of each, and copies of each are searched for the next candidate, without yielding to the event loop. */
const searchLimit = { sites: 20, services: 200, copies: 5 };

interface Failure {
  readonly cluster: string;
  readonly keyText: string;
  /** The copy as it was: with other endpoints, or if its instance has registered again, it has to be probed again. */
  readonly copy: ProbedCopy;
  readonly answer: 'refused' | 'silent';
  readonly endpoint: string;
  readonly tries: number;
  /** Its first and its last failure in a row, and when it is probed again; monotonic. */
  readonly sinceMs: number;
  readonly lastMs: number;
  readonly nextMs: number;
  /** Whether another copy of its site answered between two failures: then this copy is at fault, not the route. */
  readonly isProven: boolean;
}

/** Why a copy is unreachable, and since when we know it, in milliseconds since 1970. */
export interface Unreachable {
  readonly reason: Reason;
  readonly sinceMs: number;
}

interface ReachabilityOptions {
  readonly clock: Clock;
  readonly prober: Prober;
  readonly routeProber?: RouteProber | undefined;
  /** The sites from which there are copies, and the services with copies of one. */
  readonly clusters: () => Iterable<string>;
  readonly servicesOf: (site: string) => Iterable<string>;
  readonly planOf: (keyText: string) => ServicePlan | undefined;
  /** Only the leader probes. */
  readonly isLeader: () => boolean;
  /** Runs when a copy in this service has become reachable or unreachable. */
  readonly changed: (keyText: string) => void;
}

interface Answered {
  readonly cluster: string;
  readonly keyText: string;
  readonly target: ProbeTarget;
  readonly atMs: number;
}

interface Candidate {
  readonly cluster: string;
  readonly keyText: string;
  readonly copy: ProbedCopy;
  readonly targets: readonly ProbeTarget[];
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
  /** By copy id, the longest ago first. */
  readonly #answered = new Map<string, Answered>();
  /** By `wayOf`: when any of its copies last answered. */
  readonly #heard = new Map<string, number>();
  readonly #failures = new Map<string, Failure>();
  readonly #walks = new Map<string, Iterator<string>>();
  /** Grows with each walk over a site, so that each walk probes another copy of a service. */
  #walked = 0;
  /** Where the last search began, if there are too many sites for one. */
  #firstSite = 0;
  /** A site with a copy that has just failed. Whether another one answers shows what is at fault. */
  #needsControl: string | undefined;
  /** Whether the last turn was that of copies that had failed before. */
  #wasRetry = false;
  readonly #lane: ProbeLane;

  constructor(options: ReachabilityOptions) {
    this.#options = options;
    this.#lane = options.prober.lane(() => void this.#probeNext());
  }

  start(): void {
    this.#lane.wakeAfter(longPauseMs);
  }

  /** Returns why a copy is unreachable; `undefined` if it is reachable, or that is not known. */
  findingOf(copy: ProbedCopy): Unreachable | undefined {
    const obstacle = copy.route?.obstacle;
    if (obstacle !== undefined) return { reason: obstacle.reason, sinceMs: obstacle.since.dateMs };
    const failure = this.#failureOf(copy);
    if (failure === undefined || failure.tries < failureThreshold) return undefined;
    const { answer, endpoint, sinceMs } = failure;
    const { clock } = this.#options;
    return {
      reason: because(answer === 'refused' ? 'reach-refused' : 'reach-silent', { endpoint }),
      sinceMs: clock.nowMs() - (clock.monotonicMs() - sinceMs),
    };
  }

  /** Like `findingOf`, but only if other copies from the site answer: then the copy is at fault, not the route. */
  provenOf(copy: ProbedCopy): Reason | undefined {
    if (this.#failures.get(copy.copyId)?.isProven !== true) return undefined;
    return this.findingOf(copy)?.reason;
  }

  /** Returns the last attempt to connect to a copy of this site, or why there was none. */
  probeOf(site: string, copy: ProbedCopy): Probe {
    const { isLeader } = this.#options;
    const tried = this.#lastTry(copy, this.#failureOf(copy));
    if (tried !== undefined) return tried;
    if (!isLeader()) return { result: 'not-leader' };
    return { result: this.#chooseTargets(site, copy).length > 0 ? 'not-yet' : 'never' };
  }

  /** The same for a copy that its site does not offer now, which is not tried any more. */
  formerProbeOf({ instanceId: copyId, endpoints }: Instance): Probe {
    const failure = this.#failures.get(copyId);
    return this.#lastTry({ copyId, endpoints }, failure) ?? { result: 'not-offered' };
  }

  #lastTry(copy: Omit<ProbedCopy, 'source'>, failure: Failure | undefined): Probe | undefined {
    const { clock } = this.#options;
    const wallMs = (atMs: number): number => clock.nowMs() - (clock.monotonicMs() - atMs);
    if (failure !== undefined) {
      return { result: failure.answer, address: failure.endpoint, atMs: wallMs(failure.lastMs) };
    }
    const answered = this.#answered.get(copy.copyId);
    // The copy may have another address by now.
    if (answered !== undefined && endpointKeys(copy).includes(answered.target.endpoint)) {
      return { result: 'open', address: addressOf(answered.target), atMs: wallMs(answered.atMs) };
    }
    return undefined;
  }

  /**
   * An answer ends a finding at once. A failure only counts as the first one, so that asking again and again cannot
   * get a copy taken out of service.
   */
  noteTrial(trials: readonly Trial[]): void {
    const open = trials.filter(({ result }) => result === 'open');
    const failed = trials.filter(
      (each) => !open.some(({ instanceId }) => instanceId === each.instanceId),
    );
    // Answers first: one that follows a failure would count as its control probe.
    for (const { site, keyText, instanceId, target, result } of [...open, ...failed]) {
      const candidate = this.#candidate(site, keyText, instanceId);
      if (candidate === undefined) continue;
      if (result === 'open') this.#noteAnswer(candidate, target);
      else if (this.#failureOf(candidate.copy) === undefined) {
        this.#noteFailure(candidate, { answer: result, endpoint: addressOf(target) });
      }
    }
  }

  /** Returns how many copies from a site answered recently. */
  answeredOf(site: string): number {
    let count = 0;
    for (const each of this.#answered.values()) if (each.cluster === site) count += 1;
    return count;
  }

  async #probeNext(): Promise<void> {
    const { isLeader } = this.#options;
    const control = isLeader() ? this.#control() : undefined;
    const candidate = control ?? (isLeader() ? this.#inTurn() : undefined);
    const last = candidate && (await this.#lane.run((round) => this.#probe(round, candidate)));
    this.#lane.wakeAfter(last?.result === 'open' ? pauseMs : longPauseMs);
    if (candidate === undefined || last === undefined) return;
    const { result, target } = last;
    if (result === 'open') {
      this.#noteAnswer(candidate, target);
      return;
    }
    const { isProven } = this.#noteFailure(candidate, {
      answer: result,
      endpoint: addressOf(target),
    });
    // One control probe for each failure, or else a broken route would have all copies probed in a row.
    if (!isProven && control === undefined) this.#needsControl = candidate.cluster;
  }

  async #probe(round: ProbeRound, { targets }: Candidate): ReturnType<ProbeRound['untilOpen']> {
    const [target] = targets;
    if (target?.through === undefined) return round.untilOpen(targets.slice(0, maxEndpoints));
    const result = await this.#options.routeProber?.probe(target.through);
    return result && { target, result };
  }

  /** Whether it may be probed although nobody has asked. */
  #isDue({ cluster, copy: { route } }: Candidate): boolean {
    if (route === undefined) return true;
    return route.obstacle === undefined && this.#options.routeProber?.isDue(cluster) === true;
  }

  #noteAnswer({ cluster, keyText, copy: { copyId, route } }: Candidate, target: ProbeTarget): void {
    const atMs = this.#options.clock.monotonicMs();
    const tries = this.#failures.get(copyId)?.tries ?? 0;
    this.#failures.delete(copyId);
    this.#answered.delete(copyId);
    this.#answered.set(copyId, { cluster, keyText, target, atMs });
    // An answer through the pool says nothing about the direct route.
    this.#heard.set(wayOf(cluster, route), atMs);
    if (tries >= failureThreshold) this.#options.changed(keyText);
  }

  #noteFailure(
    candidate: Candidate,
    failed: Pick<Failure, 'answer' | 'endpoint'>,
  ): Pick<Failure, 'isProven'> {
    const { cluster, keyText, copy } = candidate;
    const { copyId } = copy;
    const lastMs = this.#options.clock.monotonicMs();
    const before = this.#failureOf(copy);
    const tries = (before?.tries ?? 0) + 1;
    const heardMs = this.#heard.get(wayOf(cluster, copy.route)) ?? Number.NEGATIVE_INFINITY;
    const isProven = before !== undefined && (before.isProven || heardMs > before.lastMs);
    const nextMs =
      lastMs +
      Math.min(isProven ? maxRetryMs : maxUnprovenRetryMs, firstRetryMs * 2 ** (tries - 1));
    const sinceMs = before?.sinceMs ?? lastMs;
    this.#answered.delete(copyId);
    // Puts it last in line.
    this.#failures.delete(copyId);
    this.#failures.set(copyId, {
      cluster,
      keyText,
      copy,
      ...failed,
      tries,
      sinceMs,
      lastMs,
      nextMs,
      isProven,
    });
    const isNewProof = isProven && !before.isProven;
    if (tries === failureThreshold || isNewProof) this.#options.changed(keyText);
    return { isProven };
  }

  /** Returns the failures of a copy as it is now. */
  #failureOf(copy: ProbedCopy): Failure | undefined {
    const failure = this.#failures.get(copy.copyId);
    if (failure?.copy.source !== copy.source) return undefined;
    return hasSameEndpoints(failure.copy, copy) ? failure : undefined;
  }

  /** After a failure, returns the control probe: another copy of the same site that has answered before. */
  #control(): Candidate | undefined {
    const suspect = this.#needsControl;
    this.#needsControl = undefined;
    if (suspect === undefined) return undefined;
    for (const [copyId, { cluster, keyText }] of this.#answered) {
      if (cluster !== suspect) continue;
      const found = this.#candidate(cluster, keyText, copyId);
      if (found === undefined) this.#answered.delete(copyId);
      else if (this.#isDue(found)) return found;
    }
    return undefined;
  }

  /** Returns a failed copy and one that was not probed recently in turn, so that neither kind has to wait for the other. */
  #inTurn(): Candidate | undefined {
    this.#wasRetry = !this.#wasRetry;
    return this.#wasRetry ? (this.#dueRetry() ?? this.#next()) : (this.#next() ?? this.#dueRetry());
  }

  /** Returns a failed copy whose retry is due, and forgets those that their peer no longer exports. */
  #dueRetry(): Candidate | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [copyId, { cluster, keyText, nextMs }] of this.#failures) {
      if (nextMs > nowMs) continue;
      const found = this.#candidate(cluster, keyText, copyId);
      if (found === undefined) this.#failures.delete(copyId);
      else if (this.#isDue(found)) return found;
    }
    return undefined;
  }

  /** Returns the next copy that was not probed recently. The sites take turns. */
  #next(): Candidate | undefined {
    const beforeMs = this.#options.clock.monotonicMs() - answerTtlMs;
    for (const [copyId, { atMs }] of this.#answered) {
      if (atMs > beforeMs) break;
      this.#answered.delete(copyId);
    }
    const sites = [...this.#options.clusters()];
    for (const site of this.#walks.keys()) {
      if (!sites.includes(site)) this.#walks.delete(site);
    }
    if (sites.length > searchLimit.sites) {
      this.#firstSite = (this.#firstSite + searchLimit.sites) % sites.length;
      sites.push(...sites.splice(0, this.#firstSite));
    }
    for (const site of sites.slice(0, searchLimit.sites)) {
      const begun = this.#walks.get(site);
      const walk = begun ?? this.#options.servicesOf(site)[Symbol.iterator]();
      // Puts this site last in line.
      this.#walks.delete(site);
      if (begun === undefined) this.#walked += 1;
      const found = this.#nextIn(site, walk);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  #nextIn(site: string, walk: Iterator<string>): Candidate | undefined {
    for (let searched = 0; searched < searchLimit.services; searched++) {
      const step = walk.next();
      if (step.done === true) return undefined;
      const open = this.#copies(site, step.value).filter(
        (copy) => !this.#answered.has(copy.copyId) && this.#failureOf(copy) === undefined,
      );
      for (let index = 0; index < Math.min(open.length, searchLimit.copies); index++) {
        const copy = open[(this.#walked * searchLimit.copies + index) % open.length];
        const candidate = copy && this.#candidateOf(site, step.value, copy);
        if (candidate === undefined || !this.#isDue(candidate)) continue;
        this.#walks.set(site, walk);
        return candidate;
      }
    }
    this.#walks.set(site, walk);
    return undefined;
  }

  /** Returns the copies in a service that a site exports now. */
  #copies(site: string, keyText: string): readonly ProbedCopy[] {
    const plan = this.#options.planOf(keyText);
    if (plan === undefined) return [];
    const { leftOut } = plan.desired;
    return [...plan.unchanged, ...leftOut.filter(({ code }) => code === 'unreachable')].filter(
      ({ contribution }) => contribution.peer.cluster === site,
    );
  }

  #candidate(site: string, keyText: string, copyId: string): Candidate | undefined {
    const copy = this.#copies(site, keyText).find((each) => each.copyId === copyId);
    return copy && this.#candidateOf(site, keyText, copy);
  }

  /** Returns a copy with its addresses, if we may probe any of them. */
  #candidateOf(site: string, keyText: string, copy: ProbedCopy): Candidate | undefined {
    const targets = this.#chooseTargets(site, copy);
    return targets.length === 0 ? undefined : { cluster: site, keyText, copy, targets };
  }

  #chooseTargets(site: string, copy: ProbedCopy): readonly ProbeTarget[] {
    const { prober, routeProber } = this.#options;
    const { route } = copy;
    const endpoints = endpointKeys(copy);
    if (route === undefined) return prober.chooseTargets(site, endpoints);
    const [first] = route.ports;
    if (first === undefined || routeProber === undefined) return [];
    const { host, port, target } = first;
    return [{ host, port, endpoint: endpoints[0] ?? '', through: { site, target } }];
  }
}

function wayOf(site: string, route: ProbedCopy['route']): string {
  return route === undefined ? site : `${site}\npool`;
}

function addressOf({ host, port }: ProbeTarget): string {
  return hostPort(host, port);
}
