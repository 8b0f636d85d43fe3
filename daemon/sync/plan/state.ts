// Everything the engine knows: what the local registry contains, what the other sites export, and what should be here
// according to the rules. All parts read it. It changes when something happens (sync/events.ts), when a person gives a
// command (sync/commands.ts), and after our own writes (sync/apply/writer.ts).

import type { GuardLimits, Rules } from '../../model/rules.ts';
import type { Instance } from '../../model/service.ts';
import type { MoveContext } from '../../model/succession.ts';
import type { RegistryCondition, RegistryDriver } from '../../registry/driver.ts';
import { Moment, type Clock } from '../../support/clock.ts';
import { Alternatives } from './alternatives.ts';
import { DesiredState, type DesiredOptions } from './desired-state.ts';
import { mayRemove, type RemovalCause } from './guard.ts';
import { HostNames } from './host-names.ts';
import { lowersCase } from './lookup-names.ts';
import { Moves } from './moves.ts';
import {
  LocalView,
  type CopyName,
  type LocalCopy,
  type LocalService,
} from '../local/local-view.ts';
import { LostCopies } from '../local/lost-copies.ts';
import type { PeerRegistry } from '../peers/peer-registry.ts';
import { compileRules, type CompiledRules } from '../rules/rules.ts';

interface SyncStateOptions {
  /** This site's name. */
  readonly cluster: string;
  readonly peers: PeerRegistry;
  readonly rules: Rules;
  readonly limits: GuardLimits;
  readonly driver: Pick<
    RegistryDriver,
    'normalise' | 'kind' | 'ignoresCase' | 'builtIn' | 'consumerView'
  >;
  readonly clock: Clock;
  readonly addressFacts: DesiredOptions['addressFacts'];
  readonly routeOf: DesiredOptions['routeOf'];
}

export class SyncState {
  readonly cluster: string;
  readonly view = new LocalView();
  readonly lost = new LostCopies();
  readonly peers: PeerRegistry;
  readonly moves: Moves;
  readonly hostNames: HostNames;
  readonly alternatives: Alternatives;
  readonly addressFacts: DesiredOptions['addressFacts'];
  /** The registry has been read completely once. */
  viewed = false;
  /** Whether this syncer writes: among replicas, only the leader does. */
  leads = false;
  /** Since when `leads` is so, in milliseconds since 1970. */
  ledSince: Moment;
  /** Whether the view may still lack copies that another replica wrote. */
  isBehind = false;
  readonly #options: SyncStateOptions;
  #limits: GuardLimits;
  #desired: DesiredState;
  #moveContext: MoveContext | undefined;
  #minLeaseSeconds = 0;
  #condition: RegistryCondition = { state: 'unknown', reason: 'starting', detail: 'not read yet' };
  #conditionSince: Moment;

  constructor(options: SyncStateOptions) {
    this.#options = options;
    this.cluster = options.cluster;
    this.peers = options.peers;
    this.hostNames = new HostNames(options.clock);
    this.moves = new Moves(this, options.driver);
    this.alternatives = new Alternatives(this, options.driver.kind);
    this.addressFacts = options.addressFacts;
    this.#limits = options.limits;
    this.#conditionSince = this.ledSince = new Moment(options.clock);
    this.#desired = this.#desiredUnder(compileRules(options.rules));
  }

  /** Removes a copy that the registry has lost from the view; returns the key of its service, if it was there. */
  lose(ref: Pick<Instance, 'serviceId' | 'instanceId'>): string | undefined {
    const copy = this.view.copy(ref);
    const local = this.view.byId(ref.serviceId);
    // Only the informer may say that a native is gone.
    if (copy === undefined || local === undefined) return undefined;
    // If the registry is sure of its content, somebody has removed the copy.
    if (!this.isAnswering) this.lost.add({ copy, local });
    return this.view.removeInstance(ref.serviceId, ref.instanceId);
  }

  /** Yields the keys of the services in which a site has or may get copies, some of them repeatedly. */
  *keysOf(site: string): Iterable<string> {
    yield* this.view.keysWithCopiesOf(site);
    yield* this.lost.keys();
    for (const source of this.peers.all.get(site)?.services() ?? []) {
      const contribution = this.#desired.contributionOf(source);
      if (contribution !== undefined) yield* this.#desired.keysAround(contribution);
    }
  }

  /** Returns the registered and the parked copies of a service whose sites are paused. */
  pausedCopiesIn(keyText: string): readonly LocalCopy[] {
    if (this.peers.pauses.isEmpty) return [];
    const parked = this.lost.parkedOf(keyText).map(({ copy }) => copy);
    return [...(this.view.byKey(keyText)?.copies.values() ?? []), ...parked].filter(({ stamp }) =>
      this.peers.isPaused(stamp.originCluster),
    );
  }

  /** Returns a service with its parked copies. Those are down, because no caller gets them. */
  withParked(keyText: string): LocalService | undefined {
    const parked = this.lost.parkedOf(keyText);
    const local = this.view.byKey(keyText);
    const [first] = parked;
    if (first === undefined) return local;
    const copies = new Map(local?.copies);
    for (const {
      copy: { instance, stamp, hash },
    } of parked)
      copies.set(instance.instanceId, { instance: { ...instance, status: 'DOWN' }, stamp, hash });
    return { ...(local ?? { ...first.local, natives: new Map() }), copies };
  }

  /** Like that of the view, but also for parked copies. */
  namesOf(copyIds: ReadonlySet<string>): ReadonlyMap<string, CopyName> {
    const names = new Map(this.view.namesOf(copyIds));
    for (const { copy, local } of this.lost.all()) {
      const {
        instanceId,
        endpoints: [endpoint = ''],
      } = copy.instance;
      if (copyIds.has(instanceId)) names.set(instanceId, { service: local.service.name, endpoint });
    }
    return names;
  }

  get driver(): SyncStateOptions['driver'] {
    return this.#options.driver;
  }
  get rules(): CompiledRules {
    return this.#desired.rules;
  }
  get limits(): GuardLimits {
    return this.#limits;
  }
  setRules(rules: Rules, limits: GuardLimits): void {
    this.#limits = limits;
    this.#desired = this.#desiredUnder(this.compile(rules));
  }
  setMoveContext(context: MoveContext): void {
    this.#moveContext = context;
    this.peers.setSuccessions(context.successions);
    this.setRules(this.rules.source, this.#limits);
  }
  /** Compiles rules with the meaning that they have at this site. */
  compile(rules: Rules): CompiledRules {
    return compileRules({ ...rules, ...(this.#moveContext && { moves: this.#moveContext }) });
  }

  /** What should be here under the present rules. */
  get desired(): DesiredState {
    return this.#desired;
  }
  /** Returns a desired state for rules that are only tried out. It knows no service yet. */
  previewDesired(rules: CompiledRules): DesiredState {
    return this.#emptyDesired(rules, true);
  }
  #emptyDesired(rules: CompiledRules, isPreview: boolean): DesiredState {
    const { driver, clock, addressFacts, routeOf } = this.#options;
    return new DesiredState(rules, {
      isPreview,
      clock,
      cluster: this.cluster,
      driver,
      peers: this.peers,
      view: this.view,
      moves: this.moves,
      addressFacts,
      alternatives: this.alternatives,
      routeOf,
      kind: driver.kind,
      ignoresCase: driver.ignoresCase === true,
      keepsAccessLists: () => driver.builtIn?.keepsAccessLists?.() === true,
      lowersCase: lowersCase(driver.kind),
      minLeaseSeconds: this.#minLeaseSeconds,
      normalise: (instance) => driver.normalise(instance),
    });
  }
  #desiredUnder(rules: CompiledRules): DesiredState {
    const desired = this.#emptyDesired(rules, false);
    for (const peer of this.peers.all.values()) {
      for (const service of peer.services()) desired.refresh(peer, service);
    }
    return desired;
  }
  /** Gives all copies leases of at least this length from now on, even if their policy is shorter. */
  setMinLease(seconds: number): void {
    this.#minLeaseSeconds = seconds;
    this.#desired = this.#desiredUnder(this.rules);
  }

  get condition(): RegistryCondition {
    return this.#condition;
  }
  /** Milliseconds since 1970. */
  get conditionSinceMs(): number {
    return this.#conditionSince.dateMs;
  }
  setCondition(condition: RegistryCondition): void {
    if (condition.state !== this.#condition.state) {
      const silentForMs = condition.state === 'answering' ? 0 : (condition.silentForMs ?? 0);
      const { clock } = this.#options;
      this.#conditionSince = new Moment(clock, clock.nowMs() - silentForMs);
    }
    this.#condition = condition;
  }
  /** Whether the view of the registry is complete and reliable. */
  get isAnswering(): boolean {
    return this.#condition.state === 'answering';
  }
  /** Whether the registry's condition allows the removal of a copy or, without a cause, of a service (guard.ts). */
  mayRemove(cause?: RemovalCause): boolean {
    return mayRemove(this.#condition, cause);
  }
}
