// The interface of this folder to the rest of the daemon: the export for replication, a sink per peer, and the
// queries and commands of people. engine.ts implements it, and api/control shows it.

import type { ViewDifference } from '../model/consumer-view.ts';
import type { PauseDirection } from '../../proto/control/pause-choices.ts';
import type { ExplainStep, QuarantineResponse } from '../../proto/gen/syncer/control/v1/control.ts';
import type { CallRequest } from '../model/call-consent.ts';
import type { Incident } from '../model/incident.ts';
import type { CopiedService, Move, SiteService } from '../model/move.ts';
import type { Outage } from '../model/outage.ts';
import type { Person } from '../model/person.ts';
import type { ExportRecord, ExportSource, ImportSink } from '../model/records.ts';
import type { RuleInventory } from '../model/rule-inventory.ts';
import type { GuardLimits, Rules } from '../model/rules.ts';
import type { Presence } from '../model/service-presence.ts';
import type { SiteIdentities, Successions } from '../model/succession.ts';
import type { ToolCopy } from '../registry/other-writers.ts';
import type { Steps } from '../support/steps.ts';
import type { Difference } from './types/differences.ts';
import type { CallChain, ImportedCalls } from './types/imported-calls.ts';
import type { PlanView } from './types/plan.ts';
import type {
  ClosingService,
  FrameworkFacts,
  HeldRow,
  HeldSelection,
  InstanceFilter,
  InstanceRow,
  KnownService,
  LookupHit,
  Rewritten,
  ServiceRow,
  Trace,
  Probe,
  TriedAddress,
} from './types/rows.ts';
import type { SyncStatus } from './types/status.ts';

export type * from './types/differences.ts';
export type * from './types/imported-calls.ts';
export type * from './types/plan.ts';
export type * from './types/rows.ts';
export type * from './types/status.ts';

/** Read-only requests (views/queries.ts). */
export interface Queries {
  status(): SyncStatus;
  services(): readonly ServiceRow[];
  /** The instances of every service, counted by site and status. */
  presence(isMeant?: (key: InstanceRow['key']) => boolean): Presence;
  /** The services that have had nothing up for some time and are not dismissed, the oldest first; `undefined` likewise. */
  outages(): readonly Outage[] | undefined;
  /**
   * Everything that is registered here or exported by peers, including services without instances and excluded ones.
   */
  knownServices(): Iterable<KnownService>;
  /** What applications have registered at this site, or what another site exports to it. */
  siteServices(site: string): Iterable<SiteService>;
  copiedServices(): readonly CopiedService[];
  /** Whether this site or another one names a move, even one that is over. Costs nothing, unlike `status`. */
  knowsMove(): boolean;
  /** What stays here of the services that this site exports: secrets, and those with access lists. */
  keptAtHome(): Steps<
    readonly { readonly service: InstanceRow['key']; readonly difference: ViewDifference }[]
  >;
  /** What other sync tools have written into the registry. */
  toolCopies(): Iterable<ToolCopy>;
  /** All rows that match the filter, unsorted; api/control sorts and pages them. */
  instances(filter: InstanceFilter): Iterable<InstanceRow>;
  /** Where consumers here see something different from consumers at the origin, for one site or for all. */
  differences(site: string | undefined): Iterable<Difference>;
  /** Works out in steps what `presence`, a search in `instances`, or `differences` would otherwise work out at once. */
  prepare(what: 'presence' | 'search' | 'differences'): Steps<void>;
  /** How an instance came here, or why it did not. */
  instanceSteps(row: InstanceRow): readonly ExplainStep[];
  /** The same for the services here and at peers that pass the test, by a key or an id. */
  serviceSteps(isMeant: (key: InstanceRow['key'], id: string) => boolean): readonly ExplainStep[];
  /** The records of peers with this id that were invalid. */
  refusedSteps(id: string): readonly ExplainStep[];
  trace(row: InstanceRow): Trace;
  /** `undefined` if the registry here does not know the frameworks of its applications. */
  frameworkFacts(key: InstanceRow['key']): FrameworkFacts | undefined;
  /** `undefined` if no import rule has `via: pool`. Cheap enough for every state push. */
  importedCalls(): ImportedCalls | undefined;
  /** One for each endpoint; none if the instance is not called through the pool. */
  callChains(row: InstanceRow): readonly CallChain[];
  /** Connects to the addresses that these services have, at one site or at all. They are named as in `InstanceFilter`. */
  tryAddresses(
    services: readonly string[],
    site: string | undefined,
    signal: AbortSignal,
  ): Promise<{ readonly addresses: TriedAddress[]; readonly omitted: number }>;
  /**
   * The same for the first of these instances that are called directly. Returns the attempts by endpoint. With
   * `isRepeated`, a recent attempt is not made again.
   */
  tryInstances(
    rows: readonly InstanceRow[],
    isRepeated: boolean,
  ): Promise<ReadonlyMap<string, Probe | undefined>>;
  /** The rewritten endpoints that have this host, in lower case, at the other end. */
  rewrittenAt(host: string): Iterable<Rewritten>;
  /** The endpoints of a site's copies here, except those of services whose addresses a rule rewrites. */
  originalEndpoints(site: string): Iterable<string>;
  /** What would be written now, or with `rules`, what these rules would change. Writes nothing. */
  planInSteps(rules?: Rules): Steps<PlanView>;
  held(): readonly HeldRow[];
  quarantineEffect(site: string, hasEnded?: boolean): QuarantineResponse;
  /** What `close` would remove. */
  closing(site: string | undefined): readonly ClosingService[];
  /** Services of our export (by exact name, or `*` for all) with their instances. */
  lookup(service: string, instance: string | undefined): Iterable<LookupHit>;
  /** The same of what a site offers to this one, or of our whole export, including services for some sites only. */
  lookupOffered(site: string, service: string, instance: string | undefined): Iterable<LookupHit>;
  /** One record of our export by its key, or `undefined`. */
  exported(key: string): ExportRecord | undefined;
}

/** Requests that change something (commands.ts). */
export interface Commands {
  setRules(rules: Rules, limits: GuardLimits): void;
  /** Sets the move that this site has recorded, and tells the other sites. */
  setMove(move: Move | undefined): void;
  /** A site that does not admit everybody lets no mirror pass on its export. */
  setSelective(isSelective: boolean): void;
  /** Lets rules and pauses that name a site hold for its successors. Includes the predecessors of this site. */
  setSuccessions(successions: Successions, identities?: SiteIdentities): void;
  /** Lets the rules that name a site hold for its present key. */
  acceptKey(site: string): void;
  /** Ends the pause that follows a restore, or the loss of overrides. */
  confirmState(): void;
  /**
   * Stops writing for one peer, or for all, until `untilMs` (milliseconds since 1970) if given. Leases are still
   * renewed. With `both`, our changes are not sent either.
   */
  pause(site: string | undefined, untilMs?: number, by?: Person, direction?: PauseDirection): void;
  resume(site: string | undefined, by?: Person): void;
  /** Marks the copies of a site as out of service until it connects again, or ends that. */
  quarantine(site: string, isOn: boolean, by?: Person): void;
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
  close(site: string | undefined, by?: Person): void;
  reopen(site: string | undefined, by?: Person): void;
  /** Stops reporting the outages of these services, or of all, and returns their titles. Throws for a wrong name. */
  dismissServices(names: readonly string[] | undefined, by?: Person): readonly string[];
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
  /** The sites that request calls of services here, or may make them. Costs nothing if there are none. */
  callRequests(): readonly CallRequest[];
  /** Whether any export rule has `calls`. */
  allowsCalls(): boolean;
  /** What rules apply to now, for working out the effects of other rules (views/rule-review.ts). */
  ruleInventory(): RuleInventory;
  readonly exportSource: ExportSource;
  /** What happened here, newest first. */
  readonly incidents: readonly Incident[];
  /** The history up to this time is that of a machine which had not joined this site yet. */
  readonly memberSinceMs?: number;
  /** Loads the store, starts the driver, and keeps the registry in sync from then on. */
  start(): Promise<void>;
  /** Drains the write queue for up to `drainMs`, then stops. Removes nothing. */
  stop(drainMs: number): Promise<void>;

  /** Returns the sink for a peer's export; created on first use. */
  peer(site: string): ImportSink;
  /** Somebody has asked this syncer something, and probably wants to see what changes next. */
  asked(): void;
  onChange(listener: () => void): () => void;
}
