// Keeps the gateway and the other sites informed of what may be called here. A pause of the export and an outage of the
// registry change nothing, because the copies stay, too. Without a rule or a request for calls, it keeps no state.

import { isIP } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import {
  instanceDigest,
  repeatedAnswer,
  type CallAnswer,
  type CallRequest,
  type RequestedCalls,
} from '../../model/call-consent.ts';
import type { CallGateway, GrantTable } from '../../model/calls.ts';
import type { DialPolicy } from '../../model/dial-policy.ts';
import { serviceDigest } from '../../model/import-report.ts';
import type { Instance } from '../../model/service.ts';
import type { RegistryChange } from '../../registry/driver.ts';
import type { Clock } from '../../support/clock.ts';
import { hash52 } from '../../support/hash.ts';
import type { LocalView } from '../local/local-view.ts';
import type { Pauses } from '../peers/pauses.ts';
import type { PeerState } from '../peers/peer-state.ts';
import type { CompiledRules } from '../rules/rules.ts';
import {
  answerTo,
  answerToKept,
  callersByService,
  endpointCheck,
  grantsOf,
  buildRequest,
} from './call-access.ts';
import { CallableServices } from './callable-services.ts';
import { FormerServices } from './former-services.ts';
import type { CallExchange, OfferingLog } from './offers.ts';

export interface DialFacts {
  readonly policy: Omit<DialPolicy, 'serve'>;
  /** Empty for a name that does not resolve; missing until that is known. */
  readonly resolved: ReadonlyMap<string, readonly string[]>;
  /** Set while this syncer does not speak for its site. */
  readonly isStopped: boolean;
}

/** What the engine cannot know about its machine (app/dial-scope.ts). */
export interface DialScope {
  /** `names` are the hosts to resolve. Returns `undefined` until all that must not be dialled is known. */
  read(names: readonly string[]): DialFacts | undefined;
  onChange(listener: () => void): () => void;
}

interface GrantDependencies {
  readonly state: {
    readonly cluster: string;
    readonly view: LocalView;
    readonly peers: {
      readonly all: ReadonlyMap<string, Pick<PeerState, 'closed'>>;
      readonly pauses?: Pick<Pauses, 'unconfirmed'>;
    };
    readonly rules: CompiledRules;
    readonly leads: boolean;
    readonly viewed: boolean;
    readonly isAnswering: boolean;
  };
  readonly log: OfferingLog;
  readonly gateway: Pick<CallGateway, 'serve'>;
  readonly dialScope?: DialScope | undefined;
  readonly clock: Clock;
  readonly changed: () => void;
}

const noFacts: DialFacts = { policy: {}, resolved: new Map(), isStopped: false };

export class CallGrants implements CallExchange {
  readonly #deps: GrantDependencies;
  /** By site. A request outlasts its stream, so that it can be allowed while an edge is offline. */
  readonly #requested = new Map<string, Record<keyof RequestedCalls, ReadonlySet<number>>>();
  readonly #former: FormerServices;
  readonly #answers = new Map<string, CallAnswer>();
  #services: CallableServices | undefined;
  /** What `#services` was made for. */
  #basis: readonly unknown[] = [];
  #sites: readonly string[] = [];
  #names: readonly string[] = [];
  #facts: DialFacts | undefined;
  #check = endpointCheck({ serve: [] }, new Map());
  #table: GrantTable | undefined;
  /** The rules behind `#table`. */
  #rules: CompiledRules | undefined;
  #requests: readonly CallRequest[] | undefined;

  constructor(deps: GrantDependencies) {
    this.#deps = deps;
    this.#former = new FormerServices(deps.log, deps.state.view, deps.clock);
    deps.log.calls = this;
    // Before any stream listens, so that no peer has a record earlier than the gateway.
    deps.log.onChange(this.update);
    deps.dialScope?.onChange(() => this.review());
  }

  answerTo(site: string): CallAnswer | undefined {
    const isPending = this.#table === undefined && this.#deps.state.rules.hasCalls;
    return isPending ? repeatedAnswer : this.#answers.get(site);
  }

  requested(site: string, request: RequestedCalls | undefined): void {
    const digests = request && { services: new Set(request.services), kept: new Set(request.kept) };
    if (isDeepStrictEqual(digests, this.#requested.get(site))) return;
    if (digests === undefined) this.#requested.delete(site);
    else this.#requested.set(site, digests);
    this.#basis = [];
    this.update();
  }

  requests(): readonly CallRequest[] {
    return (this.#requests ??= this.#sites
      .map((site) =>
        buildRequest(
          site,
          this.#requested.get(site)?.services,
          this.#services?.all ?? [],
          this.#check,
        ),
      )
      .filter(({ services }) => services.length > 0));
  }

  viewChanged({ services, instances, removedInstances }: RegistryChange): void {
    if (this.#services === undefined) return;
    for (const { serviceId } of [...services, ...instances, ...removedInstances])
      this.#services.viewChanged(serviceId);
    this.#former.registered(instances);
    if (this.#former.isDue) this.#publish();
  }

  /** No event tells of a new address of this machine or of a name, so this also runs with the housekeeping. */
  review(): void {
    if (this.#services !== undefined && (this.#readFacts() || this.#former.isDue)) this.#publish();
    this.update();
  }

  /** Costs little if nothing has changed. */
  readonly update = (): void => {
    const { state, log } = this.#deps;
    const { rules } = state;
    if (!rules.hasCalls && this.#requested.size === 0) {
      // Also once after a start: a gateway that has survived a crash may carry calls that the rules no longer allow.
      if (this.#services === undefined && this.#table !== undefined) return;
      this.#services = undefined;
      this.#facts = noFacts;
      this.#publish();
      return;
    }
    const isComplete = log.ready && state.viewed;
    // An incomplete log is only used to withdraw at once what other rules no longer allow.
    if (!isComplete && (this.#rules ?? rules) === rules) return;
    const isLogStale = !state.leads && state.isAnswering && log.health.state !== 'healthy';
    const basis = [rules, isLogStale, isComplete];
    if (basis.some((each, index) => each !== this.#basis[index])) this.#services = undefined;
    const isNew = this.#services === undefined;
    this.#basis = basis;
    this.#services ??= new CallableServices(log, state.view, {
      rules,
      isLogStale,
      isRequested: (id) =>
        [...this.#requested.values()].some((each) => each.services.has(serviceDigest(id))),
    });
    const sites = this.#openSites();
    if (!this.#services.refresh() && !isNew && isDeepStrictEqual(sites, this.#sites)) return;
    this.#sites = sites;
    const hosts = this.#services.all.flatMap(({ endpoints }) => endpoints.map(({ host }) => host));
    const names = [...new Set(hosts)].filter((host) => isIP(host) === 0);
    if (isNew || !isDeepStrictEqual(names, this.#names)) {
      this.#names = names;
      this.#facts = undefined;
      this.#readFacts();
    }
    this.#publish();
  };

  readonly #isKept = ({ serviceId, instanceId }: Instance): boolean =>
    this.#sites.some(
      (site) => this.#requested.get(site)?.kept.has(instanceDigest(serviceId, instanceId)) === true,
    );

  #openSites(): readonly string[] {
    const { state, log } = this.#deps;
    const { all } = state.peers;
    // Any of them may have been retired or expelled, or have another key than the rules mean.
    if (this.#isUnconfirmed) return [];
    const known = new Set([...all.keys(), ...log.readers, ...this.#requested.keys()]);
    return [...known].filter(
      (site) => site !== state.cluster && all.get(site)?.closed !== 'retired',
    );
  }

  get #isUnconfirmed(): boolean {
    return this.#deps.state.peers.pauses?.unconfirmed !== undefined;
  }

  get #policy(): DialPolicy {
    return { ...this.#facts?.policy, serve: this.#deps.state.rules.source.serve ?? [] };
  }

  /** Returns whether they have changed. */
  #readFacts(): boolean {
    const { dialScope } = this.#deps;
    const facts = dialScope === undefined ? noFacts : dialScope.read(this.#names);
    if (facts === undefined || isDeepStrictEqual(facts, this.#facts)) return false;
    this.#facts = facts;
    this.#check = endpointCheck(this.#policy, facts.resolved);
    return true;
  }

  #publish(): void {
    if (this.#facts === undefined) return;
    const { state, log, gateway, changed } = this.#deps;
    const { isStopped } = this.#facts;
    const exported = isStopped ? [] : (this.#services?.all ?? []);
    this.#former.follow(exported);
    const lost = isStopped ? [] : this.#former.lost(state.rules, this.#isKept);
    const ended = isStopped ? [] : this.#former.ended(state.rules);
    const services = [...exported, ...lost];
    const table = {
      grants: grantsOf(services, this.#sites),
      callers: callersByService([...ended, ...exported], this.#sites),
      policy: this.#policy,
      rulesHash: isStopped || !state.rules.hasCalls ? 0 : hashOf(state.rules),
    };
    const isOtherTable = !isDeepStrictEqual(table, this.#table);
    // What was pending until now has to be said, even if it is nothing.
    let hasNews = this.#table === undefined && state.rules.hasCalls;
    this.#table = table;
    this.#rules = state.rules;
    this.#requests = undefined;
    if (isOtherTable) gateway.serve(table);
    // A site that is not served needs an answer too, or it goes on believing that of our last run.
    const asking = [...this.#answers.keys(), ...this.#requested.keys()];
    for (const site of new Set([...this.#sites, ...asking])) {
      const answer = {
        ...answerTo(site, this.#sites.includes(site) ? services : [], this.#check),
        kept: answerToKept(site, this.#requested.get(site)?.kept ?? new Set(), services),
        isRepeated: false,
        isUnconfirmed: this.#isUnconfirmed,
      };
      const before = this.#answers.get(site);
      const isConcerned = answer.services.length > 0 || this.#requested.has(site);
      if (before === undefined ? !isConcerned : isDeepStrictEqual(answer, before)) continue;
      this.#answers.set(site, answer);
      hasNews = true;
    }
    if (hasNews) log.notify();
    changed();
  }
}

const hashes = new WeakMap<CompiledRules, number>();

function hashOf(rules: CompiledRules): number {
  const { export: exporting, serve } = rules.source;
  const hash = hashes.get(rules) ?? hash52(JSON.stringify([exporting, serve]));
  hashes.set(rules, hash);
  return hash;
}
