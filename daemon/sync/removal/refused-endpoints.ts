// One more proof that a copy may go if its instance is missing at the origin: its endpoints refuse connections.
//
// A refusal alone proves nothing. A firewall may refuse, too, and if both sites use the same private addresses, a
// different machine answers. So a refusal only counts while a neighbour answers: another copy from the same site
// that its origin still exports, on the same host, or in the same subnet on the same port. Then the route works, and
// it is the host that refuses, because nothing listens there. Silence proves nothing.
//
// Copies are probed only while too many of them are missing: a few at a time, and each one rarely.

import { isIPv6 } from 'node:net';
import type { Clock } from '../../support/clock.ts';
import { expiringMap, type ExpiringMap } from '../../support/expiring-map.ts';
import type { LocalCopy, LocalView } from '../local/local-view.ts';
import type { ProbeLane, Prober, ProbeResult, ProbeRound } from '../peers/prober.ts';
import type { ProbeTarget } from '../rules/address-scope.ts';
import { endpointKeys } from '../rules/copy.ts';
import { isRouted } from '../rules/routed-copy.ts';

/** Copies per round. More would confirm a large loss sooner, and look more like a port scan. */
const roundSize = 64;
const roundPauseMs = 10_000;
/** How long a verdict is valid, and so how soon a copy is probed again. */
const verdictTtlMs = 60_000;
/** How long people are told what an address answered. This proves nothing, so it may be older than a verdict. */
const answerTtlMs = 600_000;
const maxVerdicts = 200_000;
const maxControlProbes = 3;

export interface RefusedEndpointsOptions {
  readonly view: Pick<LocalView, 'keysWithCopiesOf' | 'byKey'>;
  readonly prober: Prober;
  /** Has its site try the instance of a copy that is called through the pool. */
  readonly probeRouted?: (copy: LocalCopy) => Promise<ProbeResult | undefined>;
  readonly clock: Clock;
  /** Runs when there is a new proof, and when further copies may be probed. */
  readonly recheck: () => void;
}

/** Control targets by the keys of `neighbourhoodsOf`. */
type Neighbours = ReadonlyMap<string, readonly ProbeTarget[]>;

export class RefusedEndpoints {
  readonly #options: RefusedEndpointsOptions;
  readonly #lane: ProbeLane;
  /** By copy id: the endpoint at which provably nothing listens, or false if the probe gave no such proof. */
  readonly #verdicts: ExpiringMap<string, string | false>;
  /** By copy id: what its first endpoint answered, or false if it may not be probed. */
  readonly #answers: ExpiringMap<string, ProbeResult | false>;

  constructor(options: RefusedEndpointsOptions) {
    this.#options = options;
    this.#lane = options.prober.lane(options.recheck);
    this.#verdicts = expiringMap(options.clock, { ttlMs: verdictTtlMs, max: maxVerdicts });
    this.#answers = expiringMap(options.clock, { ttlMs: answerTtlMs, max: maxVerdicts });
  }

  /** Returns what the first endpoint of a copy answered recently; `undefined` if it was not tried. */
  answerOf(copyId: string): ProbeResult | undefined {
    const answer = this.#answers.peek(copyId);
    return answer === false ? undefined : answer;
  }

  /** Returns the endpoint of a copy at which provably nothing listens; `undefined` if there is no such proof. */
  refusalOf(copy: LocalCopy): string | undefined {
    const verdict = this.#verdicts.peek(idOf(copy));
    return verdict === false ? undefined : verdict;
  }

  /** Probes some of the missing copies of a site. */
  async probe(site: string, missing: readonly LocalCopy[]): Promise<void> {
    if (!this.#lane.isIdle) return;
    this.#verdicts.purgeStale();
    this.#answers.purgeStale();
    // Untried copies go first. Otherwise the same few hundred would be tried again and again.
    const { untried = [], tried = [] } = Object.groupBy(
      missing.filter((copy) => !this.#verdicts.has(idOf(copy))),
      (copy) => (this.#answers.has(idOf(copy)) ? 'tried' : 'untried'),
    );
    const due = [...untried, ...tried];
    this.#lane.wakeAfter(due.length > roundSize ? roundPauseMs : verdictTtlMs);
    if (due.length === 0) return;
    const neighbours = this.#neighboursOf(site, new Set(missing.map(idOf)));
    const proofs = await this.#lane.run((round) =>
      Promise.all(due.slice(0, roundSize).map((copy) => this.#judge(copy, neighbours, round))),
    );
    if (proofs?.includes(true) === true) this.#options.recheck();
  }

  /** Returns whether all endpoints of the copy refuse while a neighbour of each answers. */
  async #judge(copy: LocalCopy, neighbours: Neighbours, round: ProbeRound): Promise<boolean> {
    this.#verdicts.set(idOf(copy), false);
    if (isRouted(copy.instance)) {
      await this.#askSite(copy);
      return false;
    }
    const endpoints = directEndpoints(copy);
    const targets = this.#options.prober.chooseTargets(copy.stamp.originCluster, endpoints);
    const [first] = targets;
    const mayProbe = first !== undefined && targets.length === endpoints.length;
    this.#answers.set(idOf(copy), mayProbe && (await round.probe(first)));
    if (!mayProbe) return false;
    for (const target of targets) {
      if ((await round.probe(target)) !== 'refused') return false;
      const controls = neighbourhoodsOf(target).flatMap((key) => neighbours.get(key) ?? []);
      const control = await round.untilOpen(controls.slice(0, maxControlProbes));
      if (control?.result !== 'open') return false;
    }
    this.#verdicts.set(idOf(copy), first.endpoint);
    return true;
  }

  /** The answer is only shown, and costs an edge traffic, so it is not renewed before it has expired. */
  async #askSite(copy: LocalCopy): Promise<void> {
    if (copy.instance.status !== 'UP' || this.answerOf(idOf(copy)) !== undefined) return;
    this.#answers.set(idOf(copy), (await this.#options.probeRouted?.(copy)) ?? false);
  }

  /** Returns the addresses of copies that their site still exports. */
  #neighboursOf(site: string, missing: ReadonlySet<string>): Neighbours {
    const { view, prober } = this.#options;
    const neighbours = new Map<string, readonly ProbeTarget[]>();
    for (const keyText of view.keysWithCopiesOf(site)) {
      for (const copy of view.byKey(keyText)?.copies.values() ?? []) {
        if (copy.stamp.originCluster !== site || missing.has(idOf(copy))) continue;
        for (const target of prober.chooseTargets(site, directEndpoints(copy))) {
          for (const key of neighbourhoodsOf(target)) {
            const found = neighbours.get(key) ?? [];
            if (found.length < maxControlProbes) neighbours.set(key, [...found, target]);
          }
        }
      }
    }
    return neighbours;
  }
}

/** Returns what a target shares with its neighbours: the host, or the subnet and the port. */
function neighbourhoodsOf({ host, port }: ProbeTarget): readonly string[] {
  const subnet = isIPv6(host)
    ? host.toLowerCase().split(':').slice(0, 4).join(':')
    : host.slice(0, host.lastIndexOf('.'));
  return [host, `${subnet}|${port}`];
}

/** A copy that is called through the pool has our own ports, which prove nothing about its instance. */
function directEndpoints({ instance }: LocalCopy): readonly string[] {
  return isRouted(instance) ? [] : endpointKeys(instance);
}

function idOf({ instance }: LocalCopy): string {
  return instance.instanceId;
}
