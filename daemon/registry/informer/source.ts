// The contract between the informer and one kind of registry. A source speaks the protocol and keeps its cursor. The
// informer keeps the cache, decides when to read, and proves removals. `Data` is what a source stores per instance.

import type { Instance, Service, ServiceKey } from '../../model/service.ts';
import type {
  InstanceRef,
  RegistryFacts,
  RegistryMemory,
  ServiceRef,
  UnknownReason,
} from '../driver.ts';
import type { RegistryError } from '../result.ts';
import type { Group, Pacing, PerGroupPacing, Read } from './schedule-types.ts';

export type { Group, Pacing, Read, Scope, Step } from './schedule-types.ts';

export interface Source<Data = undefined> {
  readonly traits?: SourceTraits;
  readonly database?: RegistryDatabase;
  /** Reads `read.scope` and emits pages as they arrive. The pages of a failed read count, and the next read is `all`. */
  list(read: Read, output: PageOutput<Data>): Promise<ListResult>;
  /**
   * The confirmation read: asks for missing instances past all caches, and at every server. Without it, the next poll
   * confirms, and a registry that is suddenly empty counts as replaced.
   */
  lookUp?(missing: readonly Cached<Data>[], output: PageOutput<Data>): Promise<Lookup<Data>>;
  /** The group of a service that we write to. Default: the group in which the cache has the service, or `''`. */
  groupOf?(serviceId: string, key: ServiceKey | undefined): Group | undefined;
  pacing?(): Pacing;
  /** Asked around every read, so it must be cheap. */
  status(): SourceStatus;
  /** `RegistryFacts.identity`. Each change asks for it, and the other facts may look at every instance. */
  identity?(): string | undefined;
  facts(): Pick<RegistryFacts, 'version' | 'findings' | 'warnings'>;
  /** Replaces the cache's continuity markers for a later run. `undefined`: they are not known yet. */
  markers?(): readonly string[] | undefined;
  /** As of the last read, or `undefined` if the registry does not show it. */
  history?(): ServerHistory | undefined;
  /** Starts watches. A source sends nothing before this. */
  start?(memory: RegistryMemory | undefined): void;
  /** Runs after a successful read was reported. The next read waits for it, but its time is not counted as cost. */
  afterRead?(read: Read, changes: { readonly servicesChanged: boolean }): Promise<void> | void;
  stop?(): Promise<void> | void;
}

/** Shows a later run that no backup was restored in between (since-last-run.ts). */
export interface ServerHistory {
  /** Changes when the servers start again. */
  readonly run: string;
  /** Grows with the registry's changes. */
  readonly position?: number;
  /** Up to this position, a backup may have been restored without a restart. */
  readonly unbrokenSince?: number;
  /** Nothing expires there, so within one history even the departure of all earlier instances is real. */
  readonly lossless?: boolean;
  /** The registrations whose end the server remembers, by key. It had them, so each counts like a marker that survived. */
  readonly ended?: ReadonlyMap<string, string>;
}

/** Facts about a kind of registry that the proof of a removal depends on. */
export interface SourceTraits {
  /** Services exist by themselves, and come in `Page.services`. Otherwise they are derived from their instances. */
  readonly realServices?: boolean;
  /** If the newest registrations survive an interruption, the registry has kept its data (markers.ts). */
  readonly markersProveContinuity?: boolean;
  /** No backup contains a registration that is a marker, so any that survives shows that nothing was lost. */
  readonly isInMemory?: boolean;
  /** A write of ours is a hint for its group. The canary is exempt, because it measures unexpected changes. */
  readonly readsAfterWrite?: boolean;
}

/**
 * The capability of a registry that keeps services and leases in a consistent database, as ServiceCenter does. By
 * offering it, a source also promises that no lease ends early, and that an acknowledged write is stored (traits.ts).
 */
export interface RegistryDatabase {
  /** Each tenant can lose its data alone, so each has its own cache, loss window and markers (`DatabasePage.tenant`). */
  readonly perTenant: boolean;
  /** The confirmation read for real services. Without a database, the next poll confirms. */
  lookUpServices(missing: readonly ServiceRef[]): Promise<ServiceLookup>;
  /** The registry's own total of instances, or `undefined` if it does not answer. Spares a full read after a loss. */
  count(tenant: Tenant): Promise<number | undefined>;
  /** Set if a poll asks for every group separately. */
  pacing?(): PerGroupPacing;
}

export interface SourceStatus {
  /** The address in use, for people. */
  readonly address: string;
  /** How the servers of the registry differ, if they do. No removal is proven meanwhile. */
  readonly serversDiffer?: string | undefined;
  /** Why the cache may be incomplete or stale although reads succeed. The condition is `unknown` meanwhile. */
  readonly error?: ReadError | undefined;
  /**
   * How long the servers may need to learn of each other's writes. For this long, neither the absence of a changed
   * instance nor its presence at another server only is a finding.
   */
  readonly lagMs?: number | undefined;
  /** Every read asks the same servers. One of them has listed a changed instance, so lag does not explain its absence. */
  readonly asksEachServer?: boolean | undefined;
  /**
   * Whatever is behind the address should give the same answer to `lookUp`: one server, or several with one database.
   * The informer checks that by sending it several times at once (contradictions.ts).
   */
  readonly expectsOneAnswer?: boolean | undefined;
}

/** Why a reading gave nothing. */
export interface ReadingTrouble {
  readonly reason: UnknownReason;
  readonly detail: string;
  /** The registry may have been replaced meanwhile (a refused or cut connection, a missing file). */
  readonly interrupts: boolean;
}

/** A failed HTTP call, or a failure in the source's own words. */
export type ReadError = RegistryError | ReadingTrouble;

export type ListResult =
  | { readonly ok: false; readonly error: ReadError }
  | {
      readonly ok: true;
      /**
       * What was read, if that differs from the scope. `all`: everything, ignoring the cursor. `changes`: every group
       * without a page is unchanged, except for the throttled ones. `partial`: only the pages count.
       */
      readonly coverage?: 'all' | 'changes' | 'partial';
      /** Whether every change from before this read is known now. It dates later changes. Default: unless `partial`. */
      readonly exhaustive?: boolean;
      /**
       * After a read of `all`: the source has proof that the registry has neither lost its data nor returned to a
       * backup since the last such read. What went missing in between is `lossless`.
       */
      readonly keptData?: boolean;
    };

export interface PageOutput<Data> {
  /** Applies a page to the cache at once. */
  emit(page: Page<Data>): void;
  /** Reports what was emitted so far, without waiting for the end of the read. Removals always wait for the end. */
  flush(): void;
}

export type Tenant = Pick<ServiceRef, 'domain' | 'project'>;

/** One answer of the registry about one group. */
export interface Page<Data = undefined> {
  /** Default: `''`, for registries that are read in one piece. All instances of a service are in one group. */
  readonly group?: Group;
  /** When the answer was requested, on the monotonic clock. Default: when the read began. */
  readonly requestedMs?: number;
  /** New or changed real services. Unchanged ones may be repeated. */
  readonly services?: Iterable<Service>;
  /** The ids of all real services of the tenant: others are missing. Passing the same set again costs nothing. */
  readonly serviceIds?: ReadonlySet<string>;
  readonly entries?: Iterable<Entry<Data>>;
  /** Whether `entries` is the whole group, so that its other cached instances are missing. */
  readonly complete?: boolean;
  /** A lookup found `entries`, but the registry's list lacks them. Their content is updated, and they stay missing. */
  readonly unlisted?: boolean;
  /**
   * Instances that a delta or a watch no longer lists. `deregistered`: the registry shows that no lease ran out. For one
   * that is already missing, this only counts with the `registration` that was last read.
   */
  readonly deleted?: Iterable<{
    readonly key: string;
    readonly deregistered?: boolean;
    readonly registration?: string | undefined;
  }>;
  /** The registry has provably lost nothing, so whatever this page lacks was removed, however much it is. */
  readonly lossless?: boolean;
  /** References that were never or are no longer right, although the instance exists. Removed without further proof. */
  readonly disowned?: readonly InstanceRef[];
  /** Set by a source with a `database`. */
  readonly database?: DatabasePage;
}

export interface DatabasePage {
  readonly tenant: Tenant;
  /** The ids of services whose instances a `complete` page leaves out. These instances are not missing. */
  readonly skippedServices?: ReadonlySet<string>;
  /** A watch has shown that the group was unchanged until then. */
  readonly changedAfterMs?: number | undefined;
}

export interface Entry<Data = undefined> {
  readonly instance: Instance;
  /** Identifies the instance in the registry and in stored markers. Default: `instanceKey`. */
  readonly key?: string | undefined;
  /** Required where services are derived. Only read if the service is new to the cache. */
  readonly serviceKey?: ServiceKey;
  /** How long its owner may need to register it again. Default: the lease of `instance`. */
  readonly leaseMs?: number;
  /** Differs between two registrations of the same instance, if the registry shows that (markers.ts). */
  readonly registration?: string | undefined;
  /** What the instance carries of its derived service (codec/service-content.ts). */
  readonly serviceContent?: string | undefined;
  /** If instances disagree about their service, the highest version wins. */
  readonly version?: number;
  /** A number that changes with the content, if the source knows one more cheaply. Default: `hashOf(instance)`. */
  readonly hash?: number;
  readonly data?: Data;
  /** Another sync tool has written it, so it stays out of the cache (tool-filter.ts). It needs a `serviceKey`. */
  readonly tool?: string | undefined;
  /** With `tool`: where consumers find it, if that does not follow from `serviceKey`. */
  readonly place?: string | undefined;
}

/** Instances in none of the lists are undecided, and are looked up again after the next read. */
export interface Lookup<Data = undefined> {
  /** No server has them. Those that an emitted page has listed again are ignored. */
  readonly absent: readonly Cached<Data>[];
  /** Only another server than the one in use has them. */
  readonly elsewhere?: readonly Cached<Data>[];
  /** The server in use has them, and its list is stale. They are looked up again after a second. */
  readonly late?: readonly Cached<Data>[];
  /** Why some are undecided. It fails the read, but the other answers count. */
  readonly error?: ReadError | undefined;
}

export interface ServiceLookup {
  readonly absent: readonly ServiceRef[];
  readonly error?: ReadError | undefined;
}

/** An instance as it was last read. The cache updates it in place. */
export interface Cached<Data = undefined> {
  readonly key: string;
  readonly serviceId: string;
  readonly instanceId: string;
  readonly ref: InstanceRef;
  readonly group: Group;
  readonly hash: number;
  readonly leaseMs: number;
  /** The site that it is a copy from, or `undefined` for a native. */
  readonly origin: string | undefined;
  readonly registration?: string | undefined;
  readonly serviceContent: string | undefined;
  readonly version: number;
  /** `undefined` only for a copy that no read has shown yet (`Source.database`). */
  readonly data: Data;
  /** False if it is missing, but not proven gone. */
  readonly listed: boolean;
  /** It is missing, and the registry has shown that it was deregistered, or we have deleted it (`Source.database`). */
  readonly deregistered: boolean;
}

export interface CachedService<Data = undefined> {
  readonly serviceId: string;
  readonly key: ServiceKey;
  readonly group: Group;
  /** As it was last reported, or `undefined` before that. */
  readonly service: Service | undefined;
  /** By instance id. */
  readonly instances: ReadonlyMap<string, Cached<Data>>;
}

/** The cache, including what is missing but not proven gone. */
export interface CacheView<Data = undefined> {
  readonly size: number;
  /** The number of listed instances, without canaries. */
  readonly listed: number;
  get(key: string): Cached<Data> | undefined;
  find(ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>): Cached<Data> | undefined;
  /** Returns the instances of one group, or all. */
  entries(group?: Group): Iterable<Cached<Data>>;
  /** Returns the groups that have instances. */
  groups(): Iterable<Group>;
  sizeOf(group: Group): number;
  services(): Iterable<CachedService<Data>>;
  readonly serviceCount: number;
  service(serviceId: string): Service | undefined;
  instancesOf(serviceId: string): ReadonlyMap<string, Cached<Data>> | undefined;
  /** Returns the id of the derived service with this key. */
  serviceIdOf(key: ServiceKey): string | undefined;
  /** Returns the newest registrations. */
  markers(): readonly string[];
  /** Makes the next page that contains this instance report it, even if it is unchanged. */
  invalidate(key: string): void;
}

/** What the informer offers to a driver. */
export interface InformerContext<Data = undefined> {
  /** The only cache of a source that is not `perTenant`. */
  readonly cache: CacheView<Data>;
  /** The cache that holds a tenant, for any source. */
  cacheOf(tenant: Tenant): CacheView<Data>;
  /** Everything was read once. */
  readonly synced: boolean;
  /** `synced`, and the last read succeeded. */
  readonly current: boolean;
  /** The condition is `answering`. */
  readonly answering: boolean;
  /** Nothing was read yet, or another server may have taken over since the last read of `all` began. */
  readonly afterGap: boolean;
  /** The condition is `answering`, and a poll has confirmed the cache some seconds after the last interruption. */
  readonly settled: boolean;
  /** We are writing or deleting hundreds of copies, so most of what a watch reports is our own. */
  readonly importing: boolean;

  /** The registry answered a read. */
  answered(): void;
  /** A connection was refused or cut, or another server answers now. The next poll reads `all`. */
  interrupted(detail?: string): void;
  /** Two answers about `subject` cannot both be from the same data. If that goes on, no removal is proven. */
  contradicted(subject: string): void;
  /** The last answer was from another registry. That is a contradiction, and a gap that the running read sees. */
  replaced(): void;
  /**
   * Something may have changed, in this group or anywhere. A lost hint costs time, never truth. The read of a group may
   * wait for `withinMs`, or while an import fills the group, but never longer than `maxWaitMs`.
   */
  hint(group?: Group, withinMs?: number): void;
  /** The registry itself has announced a change, which dates it. It could not have done so for `unwatchedMs` before. */
  notified(unwatchedMs?: number): void;
  /** Makes the next poll read `all`. */
  requestAll(): void;

  /** Records a put that the registry has acknowledged. */
  wrote(key: ServiceKey, copy: Instance): void;
  /** Records a deletion that the registry has acknowledged. */
  deleted(ref: InstanceRef | ServiceRef): void;
  /** Whether the cache may be older than our last put or deletion of this instance, as in a tenant that is not read. */
  hasUnreadWrite(ref: InstanceRef): boolean;
  /** Whether the group has a put from before `beforeMs` that no complete page has covered. */
  hasUnreadPut(group: Group, beforeMs: number): boolean;
  /** Returns about how many of our puts and deletions the cache does not show yet. */
  countUnreadWrites(): number;
}
