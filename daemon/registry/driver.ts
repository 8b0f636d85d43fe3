// The port between the syncer and one kind of registry. README.md lists what the engine relies on.

import type { ConsumerView, LookupScope, UnexportedService } from '../model/consumer-view.ts';
import type { Reason } from '../model/reason.ts';
import type { Instance, Service, ServiceKey } from '../model/service.ts';
import type { RemovalProof } from '../model/records.ts';
import type { InstanceStamp } from '../model/stamp.ts';
import type { Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import type { Random } from '../support/random.ts';
import type { BackgroundWrites } from './background-writes.ts';
import type { SelfReplication, ToolCopies } from './other-writers.ts';

/** The dependencies of a driver. */
export interface DriverEnvironment {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** A service or instance by its ids in this registry. */
export interface ServiceRef {
  readonly domain: string;
  readonly project: string;
  readonly serviceId: string;
}
export interface InstanceRef extends ServiceRef {
  readonly instanceId: string;
}

/** Whether the registry's answers can be trusted. */
export type RegistryCondition =
  /** What was reported is complete and current. */
  | { readonly state: 'answering' }
  /** Nothing may be concluded from what is missing; `reason` is a stable code, `detail` for people. */
  | {
      readonly state: 'unknown';
      readonly reason: UnknownReason;
      readonly detail: string;
      /** What may be lost, which people read in their language instead of `detail`. */
      readonly missing?: MissingData | undefined;
      /** The time since the last complete answer. Missing if there was none, or if that is unknown. */
      readonly silentForMs?: number;
      /** With `replaced`: the site whose registry it is. Empty if that site is unknown. */
      readonly owner?: string;
    };

/** What a registry may have lost. */
export interface MissingData {
  /** Not given if nobody knows what there was. */
  readonly instances?: number | undefined;
  readonly services?: number | undefined;
  /** When it is decided, milliseconds since 1970. Not given if time does not decide it. */
  readonly untilMs?: number | undefined;
}

export type UnknownReason =
  | 'starting'
  | 'unreachable'
  | 'refused-rights'
  | 'server-error'
  | 'bad-answer'
  /** After a gap: owners get one full lease to come back. */
  | 'waiting-for-owners'
  /** Too much vanished at once, or the registry is empty. */
  | 'suspicious-loss'
  | 'differing-nodes'
  /** An external driver had a fault and is restarting. */
  | 'driver-fault'
  /** The settings lead to another registry than before, or to that of another site (same-registry.ts). */
  | 'replaced';

/** Two moments, milliseconds since 1970. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The proven changes since the last call, in the order in which to apply them. */
export interface RegistryChange {
  readonly services: readonly Service[];
  /** Instances, natives and copies alike. A copy has a stamp in its properties. */
  readonly instances: readonly Instance[];
  readonly removedInstances: readonly (InstanceRef & { readonly proof: RemovalProof })[];
  readonly removedServices: readonly (ServiceRef & { readonly proof: RemovalProof })[];
  /** When the driver saw it, milliseconds. */
  readonly seenAtMs: number;
  /**
   * When the registry received the change of one of `instances`, by the same clock: between the last read that did not
   * show the change and the answer that did. `undefined` if that is unknown.
   */
  readonly since?: (instance: Instance) => Span | undefined;
  /** In the first call: the registry has kept its content since the memory was noted. What is missing has left it. */
  readonly kept?: boolean;
  /**
   * With `kept`: instances (`serviceId/instanceId`) that may be missing because the registry returned to an older state,
   * such as a backup.
   */
  readonly doubted?: readonly string[];
  /** With `kept`: no backup was restored, so even what was registered after the memory was noted has left. */
  readonly unbroken?: boolean;
}

export interface RegistryObserver {
  /** The first call carries the whole view, also when it is empty. */
  changed(change: RegistryChange): void;
  condition(condition: RegistryCondition): void;
  /** `consumerView` answers differently for copies of this service, although no instance has changed. */
  consumerViewChanged?(key: ServiceKey): void;
}

/** What is known of a registry before it is read. */
export interface RegistryMemory {
  /** Services and instances that it held when it was last read. */
  readonly known: number;
  /** The continuity markers from when the registry last answered. */
  readonly witnesses?: readonly string[];
  /** The instances (`serviceId/instanceId`) that were exported. */
  readonly exported?: readonly string[];
  /** The last run had ended by then, milliseconds since 1970. */
  readonly endedByMs?: number;
}

/** Why a write did not happen. With `retry`, the same call may succeed later. */
export type WriteFailure =
  | {
      readonly code: 'unreachable' | 'server-error' | 'timeout';
      readonly retry: true;
      readonly detail: string;
    }
  | { readonly code: 'quota'; readonly retry: true; readonly detail: string }
  | { readonly code: 'rights'; readonly retry: true; readonly detail: string }
  /** A rule of the registry's administrator refuses it. The rule may be lifted. */
  | { readonly code: 'policy'; readonly retry: true; readonly detail: string }
  /** The registry accepted the write, and a read shows that it had no effect. */
  | { readonly code: 'ignored'; readonly retry: true; readonly detail: string }
  /** The service went away meanwhile: ensure it again, then retry. */
  | { readonly code: 'service-gone'; readonly retry: true; readonly detail: string }
  | {
      readonly code: 'too-large' | 'invalid' | 'conflict';
      /** Drivers say `false`. The engine retries a removal, and what the registry itself refused, all the same. */
      readonly retry: boolean;
      readonly detail: string;
    }
  /** The target is not ours (no stamp, or another origin's): never touched. */
  | { readonly code: 'not-ours'; readonly retry: false; readonly detail: string }
  /** A writer with a newer epoch was here. */
  | { readonly code: 'fenced'; readonly retry: false; readonly detail: string };

export type WriteResult<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly failure: WriteFailure };

/** What `ensureService` found or made. */
export interface EnsuredService {
  readonly serviceId: string;
  /** `true`: created now, with our stamp. */
  readonly created: boolean;
  /** `true`: carries our stamp (made by a syncer); `false`: native, nothing of it may be written. */
  readonly ours: boolean;
}

/** A value that an instance or its service has at the origin, and that its copy in this registry lacks. */
export interface Loss {
  readonly of: 'instance' | 'service';
  /** Of the common model. */
  readonly field: string;
  /** Of maps and lists, the entries that are lost. */
  readonly value: string;
}

/** An application that has asked the registry for a service. */
export interface Consumer {
  /** Its address, if the registry knows no name. */
  readonly name: string;
  /** Set if the registry remembers consumers that have ended: this one runs while its service has instances. */
  readonly serviceId?: string;
}

/** What reading costs the registry, and the delay that follows from it. */
export interface ReadLoad {
  /** The share of the time that the registry has lately taken to answer reads, 0 to 1. */
  readonly share: number;
  /** The longest time that a change now waits for the next read. */
  readonly delayMs: number;
  /** Whether `registry.maxReadShare` has lately made a read wait. */
  readonly capped: boolean;
}

/** One of a registry's servers that is of no use. */
export interface BadServer {
  readonly address: string;
  readonly kind: 'unreachable' | 'silent' | 'slow' | 'errors' | 'writes' | 'ignored' | 'stale';
  /** The error, if there was one. */
  readonly detail: string;
  /** The server was left for this reason, and nothing shows whether that still holds. */
  readonly isPast: boolean;
}

/** What `status` shows of the server. */
export interface RegistryFacts {
  readonly kind: string;
  /** The address in use. */
  readonly address: string;
  /**
   * Distinguishes this registry from others that the same settings may lead to. People read it. It must stay the same
   * when the registry restarts or loses its data, and be known before the first change is reported. Missing if the
   * driver cannot tell.
   */
  readonly identity?: string | undefined;
  /** `unknown` if the server does not report its version. */
  readonly version: string;
  /** What the driver has detected, by name (`batch-heartbeat: 1.x`). */
  readonly findings: Readonly<Record<string, string>>;
  /** Built-in drivers only. Settings here or at the registry that can harm applications, each with its remedy. */
  readonly warnings?: readonly Reason[] | undefined;
  /** Built-in drivers only. */
  readonly badServers?: readonly BadServer[] | undefined;
  /** The cost of the last poll. */
  readonly roundMs: number | undefined;
  /** The poll interval that follows from that cost. */
  readonly intervalMs: number | undefined;
  /** Missing while reads fail, and if the driver does not measure it. */
  readonly readLoad?: ReadLoad | undefined;
  /** `registry.maxReadShare`. The syncer adds it for an external driver. */
  readonly maxReadShare?: number | undefined;
}

/**
 * One registry, read and written. All methods reject only for a bug or an aborted signal.
 * Errors of the registry are results.
 */
export interface RegistryDriver {
  readonly kind: string;
  facts(): RegistryFacts;
  /**
   * Observes until `stop`: calls the observer with the whole view, then with changes. A registry
   * that is absent at start is waited for. A removal is reported only when it is proven
   * (`informer/trust.ts`); else the condition becomes `unknown`.
   *
   * `memory` is what an earlier run has left: a registry that is empty at the first read, and of
   * which something is known, has lost it; one of which nothing is known may always have been empty.
   */
  start(observer: RegistryObserver, memory?: RegistryMemory): void;
  stop(): Promise<void>;
  /** Asks for a poll soon (a hint that something changed). */
  wake(): void;
  /**
   * A person has ended the wait for owners (`waiting-for-owners`, `suspicious-loss`). From the next reading on, what is
   * missing now is reported as an `absence`.
   */
  stopWaiting?(): void;
  /** How long owners get to register again where their leases are unknown, as after a start. Default: two minutes. */
  readonly ownersWaitMs?: number | undefined;
  /** Set for built-in drivers: the writes that they start by themselves. */
  readonly background?: BackgroundWrites;
  /**
   * Whether another cluster waits for what changes here. While nobody does, a driver may poll less and less
   * often, from the last call on. The default is true.
   */
  awaited?(isAwaited: boolean): void;
  /**
   * Continuity markers: registrations by which a later run sees whether the registry has kept its data, one line each.
   * `undefined` if the registry does not show that.
   */
  witnesses?(): readonly string[] | undefined;

  /**
   * Finds the service by its key, or creates it with `service`'s content, stamped as made from
   * `originCluster`. Never changes a service that exists.
   */
  ensureService(
    service: Service,
    originCluster: string,
    signal: AbortSignal,
  ): Promise<WriteResult<EnsuredService>>;
  /** Brings a service of ours to this content (properties, tags, schemas). `not-ours` for a native one. */
  updateService(
    service: Service,
    originCluster: string,
    signal: AbortSignal,
  ): Promise<WriteResult<void>>;
  /** Takes our stamp off a service in which an application has registered: it is native from now on. */
  releaseService(ref: ServiceRef, signal: AbortSignal): Promise<WriteResult<void>>;
  /** Removes a service of ours that is empty. `conflict` while it has instances or consumers. */
  removeService(ref: ServiceRef, signal: AbortSignal): Promise<WriteResult<void>>;

  /**
   * Registers the copy, or brings it to this content; idempotent. `copy.instanceId` is ours and
   * `copy.properties` carry the stamp. Never touches an instance without our stamp (`not-ours`).
   * The lease is `leaseSecondsOf(copy)`.
   */
  putInstance(key: ServiceKey, copy: Instance, signal: AbortSignal): Promise<WriteResult<void>>;
  /** Removes a copy; `not-ours` unless a fresh read shows our stamp with this origin. Already gone is ok. */
  removeInstance(
    ref: InstanceRef,
    originCluster: string,
    signal: AbortSignal,
  ): Promise<WriteResult<void>>;
  /** Renews leases in batches; returns those that the registry no longer knows. */
  renew(
    refs: readonly InstanceRef[],
    signal: AbortSignal,
  ): Promise<WriteResult<{ readonly missing: readonly InstanceRef[] }>>;
  /** Reads one instance past all caches, as a consumer's registry call would; `undefined`: not there. */
  readInstance(ref: InstanceRef, signal: AbortSignal): Promise<WriteResult<Instance | undefined>>;

  /** Returns `instance` as this registry will return it, so that equal content compares equal. */
  normalise(instance: Instance): Instance;
  /**
   * What this registry has no room for, in fields or metadata, when `copy` (not normalised) is put under
   * `service`, which has the content of its origin.
   */
  losses(copy: Instance, service: Service): readonly Loss[];
  /**
   * Returns what a consumer here gets for `copy` (not normalised, with its stamp) under `service`, which has its local
   * key and the content of its origin. It is called for every copy, so it must be fast and must not wait.
   */
  readonly consumerView?: ((copy: Instance, service: Service) => ConsumerView) | undefined;
  /** Largest number of leases worth putting in one `renew`. */
  readonly renewBatchSize: number;
  /** The registry keeps no copy for longer without a renewal, whatever lease that carries. A function if it is learnt later. */
  readonly longestLeaseSeconds?: number | (() => number | undefined) | undefined;
  /**
   * How many puts and removals of copies go into one call to the registry when that many are in flight.
   * The engine allows enough writes to fill whole calls. The default is 1.
   */
  readonly writesPerCall?: number | undefined;
  /** The registry expects a renewal of every copy at least this often, whatever its lease. The value may change. */
  readonly renewEveryMs?: (() => number) | undefined;
  /** The registry treats `Orders` and `orders` as the same name. */
  readonly ignoresCase?: boolean | undefined;
  readonly blindSpots?: (() => UnexportedPlaces) | undefined;
  /** Missing for an external driver. */
  readonly builtIn?: BuiltInFeatures | undefined;
}

/** What a driver offers only if its informer and writer run in the syncer's own thread. */
export interface BuiltInFeatures {
  /** `facts().identity`, without the cost of the other facts. */
  readonly identity?: () => string | undefined;
  /**
   * Marks an instance as an adopted copy (adoption.ts), and changes nothing else. It is the only call that writes an
   * instance without a stamp. Already gone is ok.
   */
  readonly adoptInstance: (
    key: ServiceKey,
    ref: InstanceRef,
    origin: InstanceStamp,
    signal: AbortSignal,
  ) => Promise<WriteResult<void>>;
  /**
   * For an instance that is missing, but not proven gone, returns when the registry last listed it: milliseconds since
   * 1970, `-Infinity` if that is unknown. Returns `undefined` for any other instance.
   */
  readonly lastListedMs: (ref: InstanceRef) => number | undefined;
  /** Tries every address once, and returns those that fail. For a driver that is not started. */
  readonly checkServers?: () => Promise<readonly BadServer[]>;
  /** The registry has accepted a write that began this long ago, and a read shows that it has no effect. */
  readonly writeIgnored?: (agoMs: number) => void;
  /** What other sync tools have written. It is in no `RegistryChange`. */
  readonly toolCopies: ToolCopies;
  /** Set for kinds that can have access lists. Returns whether this registry does. */
  readonly keepsAccessLists?: (() => boolean) | undefined;
  /** Set for kinds whose consumers only find services in their own scope. */
  readonly scopeOf?: ((service: Service) => LookupScope) | undefined;
  /** Set for kinds that can replicate by themselves. Returns `undefined` while this registry does not. */
  readonly replication?: (() => SelfReplication | undefined) | undefined;
  /** Returns `undefined` if the registry does not tell who asks for this service. */
  readonly consumersOf: (
    ref: ServiceRef,
    signal: AbortSignal,
  ) => Promise<readonly Consumer[] | undefined>;
  /**
   * Asks the registry what else would be lost if it were switched off, which can take many requests. Rejects if one gets
   * no answer. A driver that reads everything anyway makes none.
   */
  readonly otherContent: (signal: AbortSignal) => Promise<readonly OtherContent[]>;
}

/** A place in the registry that this syncer does not read. */
export interface OtherContent {
  /** `instances`: live registrations of applications. `unreadable`: it may hold either, but cannot be listed. */
  readonly kind: 'instances' | 'configuration' | 'unreadable';
  /** In the registry's own terms, for readers of any language: `default/prod`, `/config`, `public:config`. */
  readonly name: string;
}

/** Places in the registry whose instances are not exported, as people name them. */
export interface UnexportedPlaces {
  /** The driver lacks the permission to read these. */
  readonly unreadable?: readonly string[];
  /** The instances of these have no address that other sites can call. */
  readonly unreachable?: readonly string[];
  /** Services that cannot be exported for any other reason. */
  readonly unexported?: readonly UnexportedService[];
}
