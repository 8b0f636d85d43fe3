// Finds out whether consumers can call the copies: now and then, the syncer opens a connection to one and closes it at
// once. It only tries copies that a peer exports and that exist here, at addresses that sync/rules/address-scope.ts allows, one at a time
// and so rarely that no firewall takes it for a scan.

import { because, type Reason } from '../../model/reason.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { ProbedCopy } from '../plan/desired.ts';
import type { ProbeTarget } from '../rules/address-scope.ts';
import type { ServicePlan } from '../plan/plan.ts';
import type { Connect } from '../removal/refused-endpoints.ts';

/** Pause between two tries. A higher value finds out later, a lower one looks like a scan. */
const paceMs = 2_000;
/** The pause after a failed try, or when there is nothing to try. Failed tries are what firewalls count. */
const slowPaceMs = 30_000;
/** When a copy that answered is tried again. */
const againMs = 3_600_000;
/** When a copy that failed is tried again; the delay doubles each time. */
const firstRetryMs = 60_000;
const longestRetryMs = 6 * 3_600_000;
/** The same if no other copy of its site answers: then the network may be at fault, and could be repaired soon. */
const longestDoubtMs = 600_000;
/** After this many failures in a row a copy counts as out of reach. A single one may be a restart. */
const triesThatCount = 2;
/** How many endpoints of a copy are tried. */
const endpointsTried = 2;
/**
 * How many services are searched for the next copy to try, and how many copies of each. Higher values find one sooner
 * where few may be tried, and keep everything else waiting for longer.
 */
const lookedThrough = { services: 200, copies: 5 };

interface Failure {
  readonly cluster: string;
  readonly keyText: string;
  /** The copy as it was: with other endpoints, or if its instance has registered again, it has to be tried again. */
  readonly copy: ProbedCopy;
  readonly answer: 'refused' | 'silent';
  readonly endpoint: string;
  readonly tries: number;
  /** Its first and its last failure in a row, and when it is tried again; monotonic. */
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
  /** Without it nothing is tried. */
  readonly knock: Connect | undefined;
  /** The clusters from which there are copies, and the services with copies of one. */
  readonly clusters: () => Iterable<string>;
  readonly servicesOf: (cluster: string) => Iterable<string>;
  readonly planOf: (keyText: string) => ServicePlan | undefined;
  /** Returns the address of an endpoint, or `undefined` if it may not be tried. */
  readonly probeTargetOf: (cluster: string, endpoint: string) => ProbeTarget | undefined;
  /** Whether this syncer tries at all: among replicas, one is enough. */
  readonly isOurs: () => boolean;
  /** Called when a copy in this service has become reachable or unreachable. */
  readonly changed: (keyText: string) => void;
}

interface Answered {
  readonly cluster: string;
  readonly keyText: string;
  readonly atMs: number;
}

interface Candidate {
  readonly cluster: string;
  readonly keyText: string;
  readonly copy: ProbedCopy;
  readonly places: readonly ProbeTarget[];
}

export class Reachability {
  readonly #options: ReachabilityOptions;
  /** By copy id, the longest ago first. */
  readonly #answered = new Map<string, Answered>();
  /** By cluster: when any of its copies last answered. */
  readonly #heard = new Map<string, number>();
  readonly #failures = new Map<string, Failure>();
  readonly #walks = new Map<string, Iterator<string>>();
  /** Grows with each walk over a site, so that each walk tries another copy of a service. */
  #walked = 0;
  /** A cluster with a copy that has just failed. Whether another one answers shows what is at fault. */
  #doubted: string | undefined;
  /** Whether the last turn was that of copies that had failed before. */
  #wasAgain = false;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(options: ReachabilityOptions) {
    this.#options = options;
  }

  start(): void {
    if (this.#options.knock !== undefined) this.#tryLater(slowPaceMs);
  }
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** Returns why a copy is unreachable; `undefined` if it is reachable, or that is not known. */
  findingOf(copy: ProbedCopy): Unreachable | undefined {
    const failure = this.#failureOf(copy);
    if (failure === undefined || failure.tries < triesThatCount) return undefined;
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

  /** Returns how many copies from a site answered recently. */
  answeredOf(cluster: string): number {
    let count = 0;
    for (const each of this.#answered.values()) if (each.cluster === cluster) count += 1;
    return count;
  }

  #tryLater(afterMs: number): void {
    if (!this.#isStopped) this.#timer = this.#options.clock.after(afterMs, () => void this.#try());
  }

  async #try(): Promise<void> {
    const { isOurs, knock } = this.#options;
    const witness = isOurs() ? this.#witness() : undefined;
    const candidate = witness ?? (isOurs() ? this.#inTurn() : undefined);
    if (candidate === undefined) {
      this.#tryLater(slowPaceMs);
      return;
    }
    let failed: Pick<Failure, 'answer' | 'endpoint'> | undefined;
    for (const place of candidate.places.slice(0, endpointsTried)) {
      const answer = (await knock?.(place)) ?? 'silent';
      failed = answer === 'open' ? undefined : { answer, endpoint: `${place.host}:${place.port}` };
      if (answer === 'open') break;
    }
    if (this.#isStopped) return;
    if (failed === undefined) this.#noteAnswer(candidate);
    else {
      const { isProven } = this.#noteFailure(candidate, failed);
      // One witness for each failure, or else a broken route would have all copies tried in a row.
      if (!isProven && witness === undefined) this.#doubted = candidate.cluster;
    }
    this.#tryLater(failed === undefined ? paceMs : slowPaceMs);
  }

  #noteAnswer({ cluster, keyText, copy: { copyId } }: Candidate): void {
    const atMs = this.#options.clock.monotonicMs();
    const tries = this.#failures.get(copyId)?.tries ?? 0;
    this.#failures.delete(copyId);
    this.#answered.delete(copyId);
    this.#answered.set(copyId, { cluster, keyText, atMs });
    this.#heard.set(cluster, atMs);
    if (tries >= triesThatCount) this.#options.changed(keyText);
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
    const heardMs = this.#heard.get(cluster) ?? Number.NEGATIVE_INFINITY;
    const isProven = before !== undefined && (before.isProven || heardMs > before.lastMs);
    const nextMs =
      lastMs +
      Math.min(isProven ? longestRetryMs : longestDoubtMs, firstRetryMs * 2 ** (tries - 1));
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
    if (tries === triesThatCount || isNewProof) this.#options.changed(keyText);
    return { isProven };
  }

  /** Returns the failures of a copy as it is now. */
  #failureOf({ copyId, endpoints, source }: ProbedCopy): Failure | undefined {
    const failure = this.#failures.get(copyId);
    if (failure?.copy.source !== source) return undefined;
    return textOf(failure.copy.endpoints) === textOf(endpoints) ? failure : undefined;
  }

  /** After a failure, returns another copy of the same site that has answered before. */
  #witness(): Candidate | undefined {
    const doubted = this.#doubted;
    this.#doubted = undefined;
    if (doubted === undefined) return undefined;
    for (const [copyId, { cluster, keyText }] of this.#answered) {
      if (cluster !== doubted) continue;
      const found = this.#candidate(cluster, keyText, copyId);
      if (found !== undefined) return found;
      this.#answered.delete(copyId);
    }
    return undefined;
  }

  /** Returns a failed copy and one that was not tried recently in turn, so that neither kind has to wait for the other. */
  #inTurn(): Candidate | undefined {
    this.#wasAgain = !this.#wasAgain;
    return this.#wasAgain ? (this.#dueAgain() ?? this.#next()) : (this.#next() ?? this.#dueAgain());
  }

  /** Returns a failed copy whose next try is due, and forgets those that their peer no longer exports. */
  #dueAgain(): Candidate | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [copyId, { cluster, keyText, nextMs }] of this.#failures) {
      if (nextMs > nowMs) continue;
      const found = this.#candidate(cluster, keyText, copyId);
      if (found !== undefined) return found;
      this.#failures.delete(copyId);
    }
    return undefined;
  }

  /** Returns the next copy that was not tried recently. The sites take turns. */
  #next(): Candidate | undefined {
    const beforeMs = this.#options.clock.monotonicMs() - againMs;
    for (const [copyId, { atMs }] of this.#answered) {
      if (atMs > beforeMs) break;
      this.#answered.delete(copyId);
    }
    const clusters = [...this.#options.clusters()];
    for (const cluster of this.#walks.keys()) {
      if (!clusters.includes(cluster)) this.#walks.delete(cluster);
    }
    for (const cluster of clusters) {
      const known = this.#walks.get(cluster);
      const walk = known ?? this.#options.servicesOf(cluster)[Symbol.iterator]();
      // Puts this site last in line.
      this.#walks.delete(cluster);
      if (known === undefined) this.#walked += 1;
      const found = this.#nextIn(cluster, walk);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  #nextIn(cluster: string, walk: Iterator<string>): Candidate | undefined {
    for (let looked = 0; looked < lookedThrough.services; looked++) {
      const step = walk.next();
      if (step.done === true) return undefined;
      const open = this.#copies(cluster, step.value).filter(
        (copy) => !this.#answered.has(copy.copyId) && this.#failureOf(copy) === undefined,
      );
      for (let index = 0; index < Math.min(open.length, lookedThrough.copies); index++) {
        const copy = open[(this.#walked * lookedThrough.copies + index) % open.length];
        const candidate = copy && this.#candidateOf(cluster, step.value, copy);
        if (candidate === undefined) continue;
        this.#walks.set(cluster, walk);
        return candidate;
      }
    }
    this.#walks.set(cluster, walk);
    return undefined;
  }

  /** Returns the copies in a service that a cluster exports now. */
  #copies(cluster: string, keyText: string): readonly ProbedCopy[] {
    const plan = this.#options.planOf(keyText);
    if (plan === undefined) return [];
    const { leftOut } = plan.desired;
    return [
      ...plan.unchanged.map(({ wanted }) => wanted),
      ...leftOut.filter(({ code }) => code === 'unreachable'),
    ].filter(({ contribution }) => contribution.peer.cluster === cluster);
  }

  #candidate(cluster: string, keyText: string, copyId: string): Candidate | undefined {
    const copy = this.#copies(cluster, keyText).find((each) => each.copyId === copyId);
    return copy && this.#candidateOf(cluster, keyText, copy);
  }

  /** Returns a copy with its addresses, if we may try any of them. */
  #candidateOf(cluster: string, keyText: string, copy: ProbedCopy): Candidate | undefined {
    const places = copy.endpoints.flatMap(
      (endpoint) => this.#options.probeTargetOf(cluster, endpoint) ?? [],
    );
    return places.length === 0 ? undefined : { cluster, keyText, copy, places };
  }
}

function textOf(endpoints: readonly string[]): string {
  return endpoints.join(' ');
}
