// The interface of this folder to the rest of the daemon: the export for replication, a sink per peer, and the
// queries and commands of people. engine.ts implements it, and api/control shows it.

import type {
  ComparedView,
  UnexportedList,
  UnexportedService,
  ViewDifference,
} from '../model/consumer-view.ts';
import type { DifferenceFigures, LagFigures } from '../model/import-report.ts';
import type { Incident } from '../model/incident.ts';
import type { Move, SiteService } from '../model/move.ts';
import type { ObjectiveStatus } from '../model/objective.ts';
import type { Person } from '../model/person.ts';
import type { Reason } from '../model/reason.ts';
import type {
  ExportRecord,
  ExportSource,
  ImportSink,
  LinkState,
  SiteLink,
} from '../model/records.ts';
import type { RuleInventory } from '../model/rule-inventory.ts';
import type { GuardLimits, Rules } from '../model/rules.ts';
import type { Instance, Service, ServiceKey } from '../model/service.ts';
import type { Presence } from '../model/service-presence.ts';
import type { BlindSpots, RegistryCondition, RegistryFacts } from '../registry/driver.ts';
import type { ToolCopy } from '../registry/other-writers.ts';
import type { AuditEntry, HeldRemoval } from '../store/ports.ts';
import type { Steps } from '../support/steps.ts';

/** An export that was refused. Both numbers count services and instances. */
export interface Excess {
  readonly records: number;
  readonly room: number;
}

/** A service that holds copies from a closing site, or was made for them. */
export interface ClosingService extends ServiceKey {
  readonly copies: number;
  /** The service is removed, too, because a syncer made it and nobody else needs it. */
  readonly isRemoved: boolean;
}

export interface TamperFigures {
  readonly copies: number;
  /** How often the most affected copy was written again. */
  readonly times: number;
  /** The service of that copy. */
  readonly service: string;
  /** When its first loss was noticed, milliseconds since 1970. */
  readonly sinceMs: number;
}

/** One of the services whose copies have a difference. */
export interface ViewExample {
  readonly service: string;
  readonly reason: Reason;
}

export interface PeerStatus extends Partial<DifferenceFigures> {
  readonly cluster: string;
  readonly link: LinkState;
  readonly linkReason: string;
  readonly sinceMs: number;
  /** Last heartbeat or record, milliseconds since 1970; `undefined` if there was none in this process. */
  readonly lastHeardMs: number | undefined;
  /** False if it did not connect to an earlier process here either. */
  readonly wasHeard?: boolean;
  /** Only in views, for a site that is in the member list of the pool and unknown to the engine. */
  readonly unheard?: boolean;
  /**
   * For a site that was absent before this process started, and has not connected since: from when, in milliseconds since
   * 1970, and whether it had said goodbye.
   */
  readonly absence?: { readonly sinceMs: number; readonly isMeant: boolean } | undefined;
  readonly originHealth: 'healthy' | 'unknown';
  readonly originReason: string;
  /** When it was last proven that consumers here find what the peer exports. */
  readonly provenEqualMs: number | undefined;
  readonly clockOffsetMs: number | undefined;
  readonly roundTripMs: number | undefined;
  /** Whether its whole export has arrived. */
  readonly isWhole?: boolean;
  /** Set while its export is refused, because there is no memory for it. */
  readonly excess?: Excess | undefined;
  /** Records held of the peer's export. */
  readonly services: number;
  readonly instances: number;
  /** Copies in the local registry, and those still to be written. */
  readonly copies: number;
  readonly pending: number;
  /** For how long the oldest of them has been due. */
  readonly pendingForMs?: number | undefined;
  /** Written copies that have not been compared with their origin yet. */
  readonly unchecked?: number;
  readonly held: number;
  /** When its first copies are removed if it stays silent, milliseconds since 1970. */
  readonly expiresAtMs: number | undefined;
  /** The return that it announced, milliseconds since 1970, if any. */
  readonly awayUntilMs?: number | undefined;
  readonly paused: boolean;
  /** Milliseconds since 1970; missing if it is not paused, or the time is not known. */
  readonly pausedSinceMs?: number | undefined;
  /** When the pause ends by itself; missing if it lasts until somebody resumes. */
  readonly pausedUntilMs?: number | undefined;
  /** From a change in the origin's registry until consumers here can read it. */
  readonly lag: LagFigures;
  /** Instances of its registry that its rules do not export; missing if it does not report this. */
  readonly withheld?: number | undefined;
  /** What it cannot export, as far as the rules here would import it. */
  readonly unexported?: UnexportedList | undefined;
  /** Those of `impaired` that are only merged with another service. */
  readonly merged?: number;
  readonly impairedExample?: ViewExample | undefined;
  readonly renamedExample?: ViewExample | undefined;
  /** Its links to other sites; missing if it does not report them. */
  readonly links?: readonly SiteLink[] | undefined;
  /** Missing if it does not report it. */
  readonly registryVersion?: string | undefined;
  /** The move that it last reported, even if that is over. */
  readonly move?: Move | undefined;
  /** Missing if it has no objective. */
  readonly objective?: ObjectiveStatus | undefined;
}

export interface SyncStatus {
  readonly cluster: string;
  readonly role: 'leader' | 'follower';
  readonly registry: RegistryFacts;
  /** As the driver reports them. */
  readonly ignoresCase?: boolean | undefined;
  readonly blindSpots?: BlindSpots | undefined;
  /** The blind spots that no export rule withholds anyway. */
  readonly unexported?: readonly UnexportedService[];
  readonly condition: RegistryCondition;
  readonly conditionSinceMs: number;
  readonly pausedAll: boolean;
  /** As for a peer. */
  readonly pausedSinceMs?: number | undefined;
  readonly pausedUntilMs?: number | undefined;
  /** True after `syncer withdraw`: all copies are removed, and none is written. */
  readonly withdrawn?: boolean;
  /** Sites that a person has closed and that have not connected since. */
  readonly retired?: readonly string[];
  /** All services of the registry. Their versions count as one. */
  readonly serviceNames?: number;
  readonly nativeServices: number;
  readonly nativeInstances: number;
  readonly foreignServices: number;
  readonly foreignInstances: number;
  /** Copies of this site's own instances, which another syncer has written into this registry. */
  readonly ownCopies?: number;
  readonly exportedServices: number;
  readonly exportedInstances: number;
  readonly exportEpoch: string;
  readonly exportRevision: number;
  readonly queue: {
    readonly waiting: number;
    readonly inFlight: number;
    readonly writesPerSecond: number;
    /** At the present rate; `undefined` if nothing is waiting or no rate is known. */
    readonly etaMs: number | undefined;
    /** Set while the registry cannot keep up: how long the oldest write has been waiting. */
    readonly backlogMs?: number | undefined;
  };
  readonly leases: {
    readonly kept: number;
    /** Share of the last round that was renewed before two thirds of the lease had passed, 0 to 1. */
    readonly inTimeShare: number | undefined;
    /** Number of leases that the last round renewed; missing: there was none. */
    readonly renewed?: number | undefined;
    readonly lastRoundMs: number | undefined;
  };
  readonly peers: readonly PeerStatus[];
  readonly conflicts: number;
  /** The move in the settings of this site, even if it is over. */
  readonly move?: Move | undefined;
  /** The moves that are under way, as recorded here or at other sites. */
  readonly moves?: readonly Move[];
  /** Copies that somebody else removes or changes again and again; missing if there are none. */
  readonly contested?: TamperFigures | undefined;
  /** What is wrong with the store (disk full, ...), if anything. */
  readonly storeTrouble: string | undefined;
}

export interface ServiceRow extends ServiceKey {
  readonly serviceId: string;
  /** Who made the service in the local registry; `native` for an application. */
  readonly madeBy: string;
  readonly nativeInstances: number;
  /** Cluster → copies of its instances. */
  readonly foreignInstances: Readonly<Record<string, number>>;
}

/** A service that applications have registered here, or that a peer exports, under its local name. */
export interface KnownService extends ServiceKey {
  readonly cluster: string;
  /** Its name in its own registry. */
  readonly origin: ServiceKey;
  /** Its id there; only for the service of a peer. */
  readonly originServiceId?: string;
  readonly instances: number;
  /** False if a rule excludes it: a native one from the export, a peer's from the import. */
  readonly included: boolean;
  /** Name of the rule that decided this, or its path in the configuration; empty if none matched. */
  readonly rule: string;
  /** Set if an export rule offers it to some clusters only. */
  readonly offeredTo?: readonly string[] | undefined;
}

/** What the row of an instance does not show. */
export interface Trace {
  /** When the registry last listed it, if the registry has lost it. Its row stays until its removal is proven. */
  readonly lostMs?: number;
  /** The registry has lost data, and its driver cannot tell which. */
  readonly mayBeLost?: boolean;
  /** The export rule that keeps this native instance from other sites. */
  readonly withheldBy?: string;
}

/** An endpoint that is different at other sites, by an export rule, or at its origin, by an import rule. */
export interface Rewritten {
  /** The origin. */
  readonly cluster: string;
  readonly service: ServiceKey;
  readonly rule: string;
  readonly here: string;
  readonly there: string;
}

export interface InstanceRow {
  readonly key: ServiceKey;
  readonly instance: Instance;
  /** Our own cluster's name for a native one. */
  readonly originCluster: string;
  readonly originServiceId: string;
  readonly originInstanceId: string;
  readonly state:
    /** Registered by an application. */
    | 'native'
    /** A copy that equals its origin. */
    | 'in-sync'
    /** Waits in the write queue, or failed and is retried. */
    | 'pending'
    /** The origin is silent; the copy is kept for now. */
    | 'kept'
    /** Its removal waits for a person. */
    | 'held'
    | 'quarantined'
    /** Known from the peer, and left out by a rule or a conflict, or because it is registered twice during a move. */
    | 'left-out';
  /** `undefined` if the state needs no explanation. */
  readonly stateReason: Reason | undefined;
  /** End of the copy's lease as we last renewed it, milliseconds since 1970. */
  readonly leaseUntilMs: number | undefined;
  /** When the absence policy removes it, if its origin stays silent. */
  readonly expiresAtMs: number | undefined;
  /** When we first saw this content. */
  readonly sinceMs: number;
  /** Why its endpoints cannot be reached; missing if they can, or if that is not known. */
  readonly unreachable?: Reason | undefined;
  /** What consumers here get for a written copy; missing if the driver does not say. */
  readonly view?: ComparedView | undefined;
  /** Only for a written copy. */
  readonly probe?: Probe | undefined;
}

/** The last attempt to connect to a copy. */
export interface Probe {
  /** `never`: its address may not be tried. `not-leader`: another replica tries it. */
  readonly result: 'open' | 'refused' | 'silent' | 'not-yet' | 'never' | 'not-leader';
  readonly address?: string;
  /** Milliseconds since 1970. */
  readonly atMs?: number;
}

/** How what consumers here see of an instance differs from its origin. */
export type DifferenceKind =
  /** Not written yet. */
  | 'waiting'
  /** Not written, because a person has paused the import. */
  | 'paused'
  /** The registry refuses it. */
  | 'refused'
  /** Its removal waits for a person, or a person keeps it. */
  | 'held'
  /** Its origin no longer exports it, and there is no proof yet that it has left. */
  | 'dead-copy'
  /** Left out by a rule here. */
  | 'excluded'
  /** Another instance has its endpoint. */
  | 'conflict'
  /** Consumers find it, because another sync tool or the registry's own replication has copied it. */
  | 'other-tool'
  /** Its record from the origin is invalid. */
  | 'unreadable'
  /** It is here, and nobody can reach it. */
  | 'unreachable'
  /** It is here, and consumers do not get what they get at the origin. */
  | ViewDifference['kind']
  /** Its copy was removed, because its origin has been silent for too long. */
  | 'expired'
  /** A person has withdrawn all copies. */
  | 'withdrawn'
  /** It is itself a copy. */
  | 'echo'
  /** It is registered twice during a move, and consumers get it once. */
  | 'twin';

export interface Difference {
  readonly kind: DifferenceKind;
  readonly row: InstanceRow;
  readonly reason: Reason;
  /** Since when they differ, as far as known here, milliseconds since 1970. */
  readonly sinceMs: number;
}

/** One step of the answer to "why is this here, or not?". */
export interface ExplainStep {
  readonly timeMs: number | undefined;
  /** Stable code (`native`, `exported`, `export-rule`, `received`, `import-rule`, `conflict`, `written`, ...). */
  readonly code: string;
  readonly text: Reason;
}

export interface Explanation {
  readonly subject: string;
  /** What was found: a service, an instance, nothing. */
  readonly found: 'service' | 'instance' | 'nothing';
  /** The short answer, one sentence each. */
  readonly verdict: readonly Reason[];
  readonly steps: readonly ExplainStep[];
  readonly history: readonly AuditEntry[];
}

export type PlanAction =
  | 'create-service'
  | 'update-service'
  | 'remove-service'
  | 'release-service'
  | 'add'
  | 'update'
  | 'remove';

export interface PlanItem {
  readonly action: PlanAction;
  readonly cluster: string;
  readonly service: ServiceKey;
  readonly originInstanceId: string;
  readonly instanceId: string;
  /** For example: new at its origin, removed there, excluded by a rule. */
  readonly reason: Reason;
  /** True for a removal that waits for a person. */
  readonly held: boolean;
  /** Names of the fields that differ, for updates. */
  readonly changes: readonly string[];
  /** For an instance that is added or changed: its new endpoints, and its present ones. */
  readonly endpoints?: readonly string[];
  readonly endpointsBefore?: readonly string[];
}

export interface PlanView {
  readonly items: readonly PlanItem[];
  /** Instances that are as they should be. */
  readonly unchanged: number;
  /** Known from peers and left out, by reason. */
  readonly leftOut: readonly { readonly reason: Reason; readonly count: number }[];
  /** For a plan with other rules: native services that other clusters would lose, with the number of instances. */
  readonly withdrawn?: readonly { readonly service: ServiceKey; readonly count: number }[];
  readonly offers?: readonly Offer[];
}

/** Native services that the same rule decided about, and the sites that get them. */
export interface Offer {
  /** Every site gets them, including those that join later. */
  readonly everybody: boolean;
  /** Otherwise, the known sites that get them; empty if none does. */
  readonly clusters: readonly string[];
  /** The rule that decided; empty if there is none. */
  readonly rule: string;
  readonly services: readonly ServiceKey[];
  readonly instances: number;
}

/** An answer to a `syncer-lookup` query. */
export interface LookupHit {
  readonly service: Service;
  readonly instances: readonly Instance[];
}

/** A removal that waits for a person, or that a person has decided. */
export interface HeldRow extends HeldRemoval {
  /** Name of the copy's service; empty if the copy has just gone. */
  readonly service: string;
  /** The address of the copy; empty if it has none, or has just gone. */
  readonly endpoint: string;
}

/** Read-only requests (views/queries.ts). */
export interface Queries {
  status(): SyncStatus;
  services(): readonly ServiceRow[];
  /** The instances of every service, counted by site and status. */
  presence(): Presence;
  /** How many services have instances here of which none is UP; `undefined` while the registry does not answer. */
  servicesDown(): number | undefined;
  /**
   * Everything that is registered here or exported by peers, including services without instances and excluded ones.
   */
  knownServices(): Iterable<KnownService>;
  /** What applications have registered at this site, or what another site exports to it. */
  siteServices(cluster: string): Iterable<SiteService>;
  /** Whether this site or another one names a move, even one that is over. Costs nothing, unlike `status`. */
  knowsMove(): boolean;
  /** What other sync tools have written into the registry. */
  toolCopies(): Iterable<ToolCopy>;
  /** All rows that match the filter, unsorted; api/control sorts and pages them. */
  instances(filter: InstanceFilter): Iterable<InstanceRow>;
  /** Where consumers here see something different from consumers at the origin, for one cluster or for all. */
  differences(cluster: string | undefined): Iterable<Difference>;
  explain(subject: string): Promise<Explanation>;
  trace(row: InstanceRow): Trace;
  /** The rewritten endpoints that have this host, in lower case, at the other end. */
  rewrittenAt(host: string): Iterable<Rewritten>;
  /** The endpoints of a site's copies here, except those of services whose addresses a rule rewrites. */
  originalEndpoints(cluster: string): Iterable<string>;
  /** What would be written now, or with `rules`, what these rules would change. Writes nothing. */
  plan(rules?: Rules): PlanView;
  /** The same in steps of one service, between which other work may run. */
  planInSteps(rules?: Rules): Steps<PlanView>;
  held(): readonly HeldRow[];
  /** What `close` would remove. */
  closing(cluster: string | undefined): readonly ClosingService[];
  /** Services of our export (by exact name, or `*` for all) with their instances. */
  lookup(service: string, instance: string | undefined): Iterable<LookupHit>;
  /** The same of what a cluster offers to this one, or of our whole export, including services for some clusters only. */
  lookupOffered(
    cluster: string,
    service: string,
    instance: string | undefined,
  ): Iterable<LookupHit>;
  /** One record of our export by its key, or `undefined`. */
  exported(key: string): ExportRecord | undefined;
}

/** Requests that change something (commands.ts). */
export interface Commands {
  setRules(rules: Rules, limits: GuardLimits): void;
  /** Sets the move that this site has recorded, and tells the other sites. */
  setMove(move: Move | undefined): void;
  /**
   * Stops writing for one peer, or for all, until `untilMs` (milliseconds since 1970) if given. Leases are still
   * renewed.
   */
  pause(cluster: string | undefined, untilMs?: number, by?: Person): void;
  resume(cluster: string | undefined, by?: Person): void;
  /**
   * Allows held removals. Returns how many, once the decision is stored. Rejects with `store.unwritable` or
   * `cluster.undecided`.
   */
  approve(selection: HeldSelection, by?: Person): Promise<number>;
  /** Keeps the copies until `untilMs`, or until their origin names them again. Returns and rejects like `approve`. */
  keep(selection: HeldSelection, untilMs: number | undefined, by?: Person): Promise<number>;
  /**
   * Removes everything that came from a site, until it connects again (`syncer retire`), or all copies, until `reopen`
   * (`syncer withdraw`). It continues after a restart; `closing` shows what is left to do.
   */
  close(cluster: string | undefined, by?: Person): void;
  reopen(cluster: string | undefined, by?: Person): void;
  /**
   * Makes the copies here outlive an absence of this syncer: extends their leases, if necessary beyond the absence
   * policy. Returns how many will still end too early, because the registry allows no longer lease.
   */
  extendLeases(durationMs: number): Promise<number>;
  /**
   * Ends the wait for applications to register again: what is missing is exported as absent. Returns false if there was
   * no such wait. Rejects with `registry.still-waiting`.
   */
  stopWaiting(by?: Person): Promise<boolean>;
}

export interface SyncEngine extends Queries, Commands {
  /** What rules apply to now, for working out the effects of other rules (views/rule-review.ts). */
  ruleInventory(): RuleInventory;
  readonly exportSource: ExportSource;
  /** What happened here, newest first. */
  readonly incidents: readonly Incident[];
  /** Loads the store, starts the driver, and keeps the registry in sync from then on. */
  start(): Promise<void>;
  /** Drains the write queue for up to `drainMs`, then stops. Removes nothing. */
  stop(drainMs: number): Promise<void>;

  /** Returns the sink for a peer's export; created on first use. */
  peer(cluster: string): ImportSink;
  onChange(listener: () => void): () => void;
}

export interface InstanceFilter {
  readonly cluster?: string;
  readonly state?: InstanceRow['state'] | 'unreachable';
  /** `withoutVersion` of the key of a service. */
  readonly service?: string;
  /** Part of a service name, id, endpoint or host name, ignoring case. */
  readonly text?: string;
}

export type HeldSelection =
  { readonly ids: readonly string[] } | { readonly cluster: string } | { readonly all: true };
