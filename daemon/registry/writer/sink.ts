// What a driver provides for writing: the requests of its protocol. The writer calls them and makes every decision
// about ownership, epochs, order and leases.

import type { Instance, Service, ServiceKey } from '../../model/service.ts';
import type { InstanceStamp } from '../../model/stamp.ts';
import type { ServiceContent } from '../codec/service-content.ts';
import type {
  EnsuredService,
  InstanceRef,
  RegistryDriver,
  ServiceRef,
  WriteResult,
} from '../driver.ts';
import type { Failed } from '../write-failure.ts';
import type { RegistryError, Result } from '../result.ts';

/** A sink may pass on the result of a request as it is. The writer converts the error to a `WriteFailure`. */
export type SinkResult<T> = WriteResult<T> | Result<T>;

/** `overtaken`: somebody else wrote after our read, and nothing was written. The writer reads again. */
export type Written<T = unknown> = SinkResult<T> | 'overtaken';

/** What the writer is about to do with an instance that it looks up. */
export type Intent = 'put' | 'rewrite' | 'delete';

/** One copy to write. The writer has checked that `existing` may be replaced. */
export interface Put<Raw> {
  /** `rewrite`: the engine has not asked for this copy, so the put is no sign that it still writes. */
  readonly intent: Exclude<Intent, 'delete'>;
  readonly ref: InstanceRef;
  readonly key: ServiceKey;
  readonly copy: Instance;
  readonly existing: Raw | undefined;
  /** False if `existing` came from `peek`, and may be outdated. */
  readonly confirmed: boolean;
  /** What the copy must carry of an implied service. `undefined` under a native or a stored service. */
  readonly service: CarriedService | undefined;
}

export interface CarriedService extends ServiceContent {
  /** The content as one string (`contentTextOf`). */
  readonly text: string;
}

/**
 * `Raw` is a registration in the registry's own format. Calls for one instance id never overlap. With implied services,
 * only `renew` is called with service ids that `keyOf` does not know.
 */
export interface Sink<Raw> {
  /**
   * Returns the registrations with this id, past all caches. If there are several, a put replaces the first, and a
   * removal deletes all.
   */
  get(ref: InstanceRef, signal: AbortSignal): Promise<SinkResult<readonly Raw[]>>;
  /**
   * Answers `get` from memory to save a request, or returns `undefined`. The writer never rejects a write because of
   * this answer, but does write on it. So answer only if the registry rejects a write over a changed registration, or
   * for the put of a copy that the cache `lacks`.
   */
  peek?(ref: InstanceRef, intent: Intent): readonly Raw[] | undefined;
  /** Returns `undefined` if `raw` does not hold a complete instance. */
  decode(raw: Raw): Instance | undefined;
  /** The default is the stamp of the decoded instance. */
  stampOf?(raw: Raw): InstanceStamp | undefined;
  /** Returns the instance as consumers see it. The default is the first result of `get`. */
  read?(ref: InstanceRef, signal: AbortSignal): Promise<SinkResult<Instance | undefined>>;

  /** Returns why the registry cannot hold this copy. No request is made for such a copy. */
  validate?(copy: Instance): Failed | undefined;
  /** Returns why a registration is not ours although it has our stamp. */
  checkOwner?(raw: Raw): Failed | undefined;
  /** Registers or updates a copy. `unchanged`: the registry already has this content. */
  put(put: Put<Raw>, signal: AbortSignal): Promise<Written | 'unchanged'>;
  /** Succeeds if the registration is already gone. */
  delete(raw: Raw, ref: InstanceRef, signal: AbortSignal): Promise<Written>;
  /** Returns those of `refs` (the same objects) that the registry no longer knows. */
  renew(
    refs: readonly InstanceRef[],
    signal: AbortSignal,
  ): Promise<SinkResult<readonly InstanceRef[]>>;
  /** For registries with their own error codes. The default is `failedBy`, which goes by the HTTP status. */
  readonly failedBy?: (error: RegistryError, action: string) => Failed;

  readonly services: ImpliedServices<Raw> | StoredServices<StoredService>;
  /** Set if the registry has no leases. The writer then removes the copies that nobody renews. */
  readonly leases?: EmulatedLeases<Raw> | undefined;
  /** Set if a server of the registry can miss a removal. The writer then removes the copy there, too. */
  readonly replicas?: Replicas<Raw> | undefined;
}

/**
 * For registries that only know instances. A service exists while it has instances, and is ours while all of them are
 * copies. Each copy carries the content of its service.
 */
export interface ImpliedServices<Raw> {
  readonly kind: 'implied';
  /** Returns why the registry cannot hold a service of this name. */
  validate?(service: Service): Failed | undefined;
  /** Returns the id for a service that is not in the cache. */
  idOf(service: Service): string;
  /** Returns `undefined` if `idOf` could not have returned this id. */
  keyOf(serviceId: string): ServiceKey | undefined;
  /** Returns the registrations of a service, past all caches. One without a stamp makes the service native. */
  list(serviceId: string, signal: AbortSignal): Promise<SinkResult<readonly Raw[]>>;
  /** A cheaper check than `list` that a service to be created does not exist yet. Without it, an import trusts the cache. */
  lacks?(serviceId: string, signal: AbortSignal): Promise<boolean>;
  /** Returns true if the copy already carries this content, and need not be rewritten. */
  carries?(raw: Raw, service: CarriedService): boolean;
  /** Resolves when consumers see the rewritten copies. */
  flush?(
    serviceId: string,
    copies: readonly Raw[],
    signal: AbortSignal,
  ): Promise<SinkResult<unknown>>;
  /** Deletes whatever the driver created for a service that is now empty. */
  cleanUp?(serviceId: string, signal: AbortSignal): Promise<void>;
}

export interface StoredService extends Pick<Service, 'serviceId' | 'name' | 'properties'> {
  /** Set if an application's instance has made the service native, although it still has our stamp. */
  readonly hasNatives?: boolean;
}

/** For registries that store services. A service is ours if it has our stamp. */
export interface StoredServices<Stored extends StoredService> {
  readonly kind: 'stored';
  /** Returns why the registry cannot hold a service of this name. */
  validate?(service: Service): Failed | undefined;
  /** Returns the service with exactly this key, past all caches. */
  find(key: ServiceKey, signal: AbortSignal): Promise<SinkResult<Stored | undefined>>;
  /** Returns true if the service is known not to exist, to save `find`. `create` must then detect a conflict. */
  lacks?(key: ServiceKey): boolean;
  /** Returns the service with this id, past all caches. */
  get(ref: ServiceRef, signal: AbortSignal): Promise<SinkResult<Stored | undefined>>;
  /** `service` has our stamp, and the id that it has at its origin. */
  create(service: Service, signal: AbortSignal): Promise<Written<EnsuredService>>;
  /** `service` has our stamp, and the id of `existing`. */
  update(existing: Stored, service: Service, signal: AbortSignal): Promise<Written>;
  /** Removes our stamp, and nothing else. */
  release(existing: Stored, signal: AbortSignal): Promise<Written>;
  /** Fails with `conflict` while the service has instances. */
  delete(existing: Stored, signal: AbortSignal): Promise<Written>;
}

export interface EmulatedLeases<Raw> {
  /** Returns true if no other process has written or renewed copies since this one did. */
  isOwner(signal: AbortSignal): Promise<SinkResult<boolean>>;
  /** Returns false for the copies of another site that shares the registry. */
  covers?(raw: Raw): boolean;
}

export interface Replicas<Raw> {
  /** Deletes a copy that `server` still has. `server` is missing if the source found the copy. */
  delete(raw: Raw, server: string | undefined, signal: AbortSignal): Promise<SinkResult<unknown>>;
  /**
   * For registries where several services share instance ids. Returns the same key for all refs of one registration, so
   * that a copy that moves to another of these services is not deleted as stale.
   */
  keyOf?(ref: InstanceRef): string;
  /** How to ask the other servers. Omit it if the source reads them anyway, and reports to `StaleCopies.found`. */
  readonly probe?: ReplicaProbe<Raw>;
  /**
   * For registries where a copy can move, and leave a stale registration at its old address. Returns true if `raw` is
   * what we last wrote. Without it, a copy that is written again has no stale registrations.
   */
  isCurrent?(raw: Raw): boolean;
  /** After this time, every server drops a copy that nobody renews. The default is one hour. */
  readonly maxAgeMs?: number;
}

export interface ReplicaProbe<Raw> {
  /** Returns the servers that are not in use. */
  others(): readonly string[];
  get(ref: InstanceRef, server: string, signal: AbortSignal): Promise<SinkResult<Raw | undefined>>;
  /**
   * Returns the keys (`Replicas.keyOf`) of all that the server lists, which may be from its cache. `undefined` if that
   * fails, or would cost more than `gets` calls of `get`.
   */
  list?(
    server: string,
    gets: number,
    signal: AbortSignal,
  ): Promise<ReadonlySet<string> | undefined>;
  /** Returns true if the server answers. */
  ping(server: string, signal: AbortSignal): Promise<boolean>;
}

/** How a registry differs from the default. The first four are passed on to the engine (`RegistryDriver`). */
export interface Traits {
  readonly renewEveryMs?: (() => number) | undefined;
  readonly longestLeaseSeconds?: number | (() => number | undefined) | undefined;
  readonly writesPerCall?: number | undefined;
  readonly ignoresCase?: boolean | undefined;
  /** Copies with a longer host name are rejected. The default is 253, the limit of DNS. */
  readonly maxHostNameLength?: number | undefined;
}

export type ServiceWriter = Pick<
  RegistryDriver,
  'ensureService' | 'updateService' | 'releaseService' | 'removeService'
>;
