// Chooses the copy that is probed next: one that has just failed, a new one, one that has an alternative, or any other.

import { hasSameEndpoints } from '../../registry/codec/instance-fields.ts';
import type { Clock } from '../../support/clock.ts';
import type { LocalCopy } from '../local/local-view.ts';
import type { Prober } from '../peers/prober.ts';
import type { DirtySet } from '../plan/dirty-set.ts';
import type { ServicePlan } from '../plan/plan.ts';
import type { RouteProber } from '../routes/route-prober.ts';
import { CopyWalk } from './copy-walk.ts';
import type { Sample, Samples } from './dark-watch.ts';
import { isProven, wayOf, type Failure, type Findings } from './findings.ts';
import { candidatesIn, targetsOf, type Candidate } from './probed-copies.ts';

/** How often a copy with an alternative is probed, if there are few enough. */
const contestedMs = 30_000;
/** How often any other copy is probed, and the pause between two of those. Their failure is only shown. */
export const otherCopies = { everyMs: 3_600_000, pauseMs: 2_000 };
/** How many copies of a site wait in line. In a larger import, the others wait for a walk. */
const maxWaiting = 100;
const maxSamples = 32;

export interface OrderOptions {
  readonly clock: Clock;
  readonly prober: Prober;
  readonly routeProber?: RouteProber | undefined;
  readonly plans: {
    of(keyText: string): { readonly plan: ServicePlan } | undefined;
    keys(): Iterable<string>;
  };
  readonly dirty: Pick<DirtySet, 'has'>;
  /** Returns the services in which a site has copies, registered or not. */
  readonly servicesOf: (site: string) => Iterable<string>;
  readonly pausedCopiesIn: (keyText: string) => readonly LocalCopy[];
  /** See `Alternatives`. */
  readonly contested: ReadonlySet<string>;
}

interface Sites {
  readonly all: ReadonlyMap<string, Findings>;
  of(site: string): Findings;
  /** False while its line may be down, which is not the fault of any copy. */
  isReachable(site: string): boolean;
  /** Whether the plans have all its copies, so that one that they lack is gone. */
  isWhole(site: string): boolean;
  /** Runs when a failure in this service no longer applies. */
  forgotten(site: string, keyText: string): void;
}

export class ProbeOrder {
  /** The ids of the copies that are being probed. */
  readonly running = new Set<string>();
  readonly #options: OrderOptions;
  readonly #sites: Sites;
  readonly #contested: CopyWalk;
  readonly #others: CopyWalk;
  /** By site and copy id: new copies, and those whose turn came while their site had a pause. */
  readonly #waiting = new Map<string, Map<string, Candidate>>();
  #otherDueMs = 0;
  #isRetrysTurn = false;

  constructor(options: OrderOptions, sites: Sites) {
    const { clock, contested, plans } = options;
    this.#options = options;
    this.#sites = sites;
    const walk = (keys: () => Iterable<string>) =>
      new CopyWalk({ clock, everyMs: contestedMs, candidates: () => this.#candidatesOf(keys()) });
    this.#contested = walk(() => contested);
    this.#others = walk(() => plans.keys());
  }

  planned(plan: ServicePlan): void {
    const { keyText, adds, desired } = plan;
    for (const copy of [...desired.leftOut, ...plan.updates.map(({ wanted }) => wanted)]) {
      const failure = this.#sites.all.get(copy.contribution.peer.cluster)?.failureOf(copy);
      // Its instance has registered again.
      if (failure !== undefined && failure.copy.source !== copy.source) failure.nextMs = 0;
    }
    if (!this.#options.contested.has(keyText)) return;
    for (const copy of adds.slice(0, maxWaiting))
      this.#wait({ site: copy.contribution.peer.cluster, keyText, copy });
  }

  next(): Sample | undefined {
    const walk = (): Sample | undefined =>
      this.#nextWaiting() ??
      this.#contested.next((each) => this.#ifDue(each, contestedMs / 2)) ??
      this.#nextOther();
    const unproven = this.#retry(false);
    if (unproven !== undefined) return unproven;
    // Copies that are known to be dead take turns with the rest, so that neither kind has to wait for the other.
    const sample = this.#isRetrysTurn
      ? (this.#retry(true) ?? walk())
      : (walk() ?? this.#retry(true));
    if (sample !== undefined) this.#isRetrysTurn = !this.#isRetrysTurn;
    return sample;
  }

  /** Returns a copy as it is planned now. */
  find(site: string, keyText: string, copyId: string): Candidate | undefined {
    for (const each of this.#candidatesIn(keyText, site)) {
      if (each.copy.copyId === copyId) return each;
    }
    return undefined;
  }

  /** Chooses the addresses that show whether a site is dark: on different hosts, and first those that have answered. */
  samplesOf(site: string): Samples {
    const { prober, servicesOf, contested, plans, dirty } = this.#options;
    const keys = [...servicesOf(site)];
    const findings = this.#sites.of(site);
    const answered = Array.from(findings.answers.values(), ({ keyText }) => keyText).reverse();
    const found = new Map<string, Sample & { readonly rank: number }>();
    const hosts = new Set<string>();
    let promising = 0;
    for (const each of this.#candidatesOf(
      new Set(prober.isOn ? [...answered, ...keys] : []),
      site,
    )) {
      if (each === undefined || each.copy.route !== undefined) continue;
      for (const target of targetsOf(prober, each)) {
        if (found.has(wayOf(target))) continue;
        const hasFailed = findings.failureOf(each.copy) !== undefined;
        const isKnown = findings.answers.has(wayOf(target));
        const rank = (hasFailed ? 4 : isKnown ? 0 : 2) + (hosts.has(target.host) ? 1 : 0);
        found.set(wayOf(target), { ...each, target, rank });
        hosts.add(target.host);
        if (isKnown || (answered.length === 0 && !hasFailed)) promising += 1;
      }
      if (promising >= maxSamples) break;
    }
    const list = [...found.values()].sort((a, b) => a.rank - b.rank).slice(0, maxSamples);
    const isUnplanned = (keyText: string): boolean =>
      dirty.has(keyText) && plans.of(keyText) === undefined;
    return {
      list,
      isContested: keys.some((keyText) => contested.has(keyText)),
      isComplete: !keys.some(isUnplanned),
    };
  }

  #candidatesIn(keyText: string, site?: string): Iterable<Candidate> {
    const { plans, pausedCopiesIn } = this.#options;
    return candidatesIn(plans.of(keyText)?.plan, pausedCopiesIn(keyText), site);
  }

  /** Also yields `undefined` for each service, so that a walk can stop amid services without copies. */
  *#candidatesOf(keys: Iterable<string>, site?: string): Iterable<Candidate | undefined> {
    for (const keyText of keys) {
      yield* this.#candidatesIn(keyText, site);
      yield undefined;
    }
  }

  #wait(candidate: Candidate): void {
    const waiting = this.#waiting.get(candidate.site) ?? new Map<string, Candidate>();
    this.#waiting.set(candidate.site, waiting);
    if (waiting.size < maxWaiting) waiting.set(candidate.copy.copyId, candidate);
  }

  #nextWaiting(): Sample | undefined {
    for (const [site, waiting] of this.#waiting) {
      if (this.#hasPause(site)) continue;
      for (const [copyId, each] of waiting) {
        waiting.delete(copyId);
        const sample = this.#ifDue(each, contestedMs / 2);
        if (sample !== undefined) return sample;
      }
      this.#waiting.delete(site);
    }
    return undefined;
  }

  #nextOther(): Sample | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs < this.#otherDueMs) return undefined;
    this.#otherDueMs = nowMs + otherCopies.pauseMs;
    return this.#others.next((each) => this.#ifDue(each, otherCopies.everyMs));
  }

  /** Returns the address to probe, unless it has answered within `freshMs`, or has its own time for a retry. */
  #ifDue(known: Candidate, freshMs: number): Sample | undefined {
    const { site, keyText } = known;
    const { copyId, route } = known.copy;
    const findings = this.#sites.of(site);
    const { routeProber, prober } = this.#options;
    if (findings.failureOf(known.copy) !== undefined) return undefined;
    if (route !== undefined && (route.obstacle !== undefined || routeProber?.isDue(site) !== true))
      return undefined;
    const targets = targetsOf(prober, known);
    const target = targets.find((each) => findings.answers.has(wayOf(each))) ?? targets[0];
    if (target === undefined) return undefined;
    if ((findings.answers.get(wayOf(target))?.at.agoMs ?? Infinity) < freshMs) return undefined;
    if (this.#hasPause(site)) this.#wait(known);
    if (!this.#mayProbe(site, copyId)) return undefined;
    // A walk may have been under way since an earlier plan.
    const current = this.find(site, keyText, copyId);
    const isCurrent = current !== undefined && hasSameEndpoints(current.copy, known.copy);
    return isCurrent ? { ...current, target } : undefined;
  }

  /** Returns a failed copy whose retry is due, and forgets those that are gone. */
  #retry(isDead: boolean): Sample | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [site, { failures }] of this.#sites.all) {
      for (const [copyId, failure] of failures) {
        const isSettled = isProven(failure) || failure.weight === 0;
        if (failure.nextMs > nowMs || isSettled !== isDead || !this.#mayProbe(site, copyId))
          continue;
        const sample = this.#retryOf(site, copyId, failure);
        if (sample !== undefined) return sample;
      }
    }
    return undefined;
  }

  #retryOf(site: string, copyId: string, failure: Failure): Sample | undefined {
    const findings = this.#sites.of(site);
    const found = this.find(site, failure.keyText, copyId);
    const isSame = found !== undefined && findings.failureOf(found.copy) === failure;
    const targets = isSame ? targetsOf(this.#options.prober, found) : [];
    // A copy works if any of its addresses answers.
    const target = targets[failure.tries % targets.length];
    failure.nextMs = this.#options.clock.monotonicMs() + contestedMs;
    if (found !== undefined && target !== undefined) return { ...found, target };
    if (found === undefined && !this.#sites.isWhole(site)) return undefined;
    findings.failures.delete(copyId);
    this.#sites.forgotten(site, failure.keyText);
    return undefined;
  }

  #mayProbe(site: string, copyId: string): boolean {
    return !this.running.has(copyId) && this.#sites.isReachable(site) && !this.#hasPause(site);
  }

  #hasPause(site: string): boolean {
    return this.#sites.of(site).pausedUntilMs > this.#options.clock.monotonicMs();
  }
}
