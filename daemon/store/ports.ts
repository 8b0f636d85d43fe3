// The interfaces for everything that is stored between runs. SQLite implements them by itself,
// or as the cache of etcd. Everything is read once at the start.
// Writes are queued and reach the disk in transactions, some of them only after minutes. `flush` waits for them.

import type { RecordedChange } from '../../proto/gen/syncer/control/v1/changes.ts';
import type { Person } from '../model/person.ts';
import type { Reason } from '../model/reason.ts';
import type { RecordKind, RemovalProof } from '../model/records.ts';

/** Maps the origin's ids of an instance to those of its copy. */
export interface Mapping {
  /** The peer site that the instance is native to. */
  readonly cluster: string;
  /** Domain and project of the copy in the local registry. */
  readonly domain: string;
  readonly project: string;
  readonly originServiceId: string;
  readonly originInstanceId: string;
  readonly serviceId: string;
  readonly instanceId: string;
  /** `hash52` of the copy's content as last written. 0 if unknown, because the mapping was rebuilt from a stamp. */
  readonly hash: number;
  /** Duration of the copy's lease in seconds. */
  readonly leaseSeconds: number;
}

export interface MappingStore {
  /** Returns all mappings as the last run left them. */
  loadMappings(): Promise<readonly Mapping[]>;
  putMapping(mapping: Mapping): void;
  deleteMapping(mapping: Pick<Mapping, 'cluster' | 'originServiceId' | 'originInstanceId'>): void;
}

/** Of a syncer that should keep its mapping in etcd. */
export interface MappingLocation {
  /** Whether etcd gets each change. Otherwise only SQLite does. */
  readonly isInEtcd: boolean;
  /** Only of a single syncer: who else uses the keys, or etcd's `error`. */
  readonly problem?:
    | {
        readonly reason: 'site' | 'namesake' | 'replicas' | 'syncer' | 'go' | 'error';
        readonly detail: string;
        readonly sinceMs: number;
      }
    | undefined;
}

export interface ExportedKey {
  readonly kind: RecordKind;
  readonly key: string;
  readonly revision: number;
  readonly hash: number;
  readonly originTimeMs: number;
}

export interface Tombstone {
  readonly kind: RecordKind;
  readonly key: string;
  readonly revision: number;
  readonly proof: RemovalProof;
  readonly originTimeMs: number;
}

/**
 * The part of the export log that is kept: its epoch, live keys and removals. The contents are read
 * from the registry again.
 */
export interface ExportStateStore {
  loadExport(): Promise<
    | {
        readonly epoch: string;
        readonly revision: number;
        readonly keys: readonly ExportedKey[];
        readonly tombstones: readonly Tombstone[];
      }
    | undefined
  >;
  /** Forgets everything, and starts a new epoch. */
  startEpoch(epoch: string): void;
  /** Entries may come in any order, but within an epoch the revision of one key must not fall. */
  putExported(entry: ExportedKey): void;
  /** Replaces a live key by its tombstone. */
  putTombstone(entry: Tombstone): void;
  /** Forgets tombstones up to this revision. */
  trimTombstones(upToRevision: number): void;
}

/** A removal that waits for a person, or was decided by one. `id` and `heldSinceMs` together identify it. */
export interface HeldRemoval {
  /** Id of the copy in the local registry. */
  readonly id: string;
  readonly cluster: string;
  readonly originServiceId: string;
  readonly originInstanceId: string;
  readonly heldSinceMs: number;
  readonly reason: Reason;
  /** `keep`: the copy stays until its origin exports it again. `approved`: it is removed as soon as there is proof. */
  readonly decision: 'waiting' | 'keep' | 'approved';
  /** End of a `keep` in milliseconds since 1970, if it has one. */
  readonly keepUntilMs?: number;
}

export interface HeldStore {
  loadHeld(): Promise<readonly HeldRemoval[]>;
  putHeld(held: HeldRemoval): void;
  deleteHeld(id: string): void;
}

/**
 * The list of held removals: that of a single syncer (`held-list.ts`), or the common one of all replicas
 * (`etcd/held.ts`).
 */
export interface HeldList {
  /** By `id`. */
  readonly all: ReadonlyMap<string, HeldRemoval>;
  /**
   * Whether this syncer may change the list: it leads, and knows what the previous leader held and what people
   * decided. If not, `put` and `delete` do nothing.
   */
  readonly isOpen: boolean;
  put(held: HeldRemoval): void;
  /** Drops a removal that was made or is no longer needed. */
  delete(id: string): void;
  /**
   * Stores decisions about removals that are still held unchanged, and returns those. Rejects with `store.unwritable`
   * or `cluster.undecided`.
   */
  decide(decisions: readonly HeldRemoval[]): Promise<readonly HeldRemoval[]>;
  /** Calls `listener` with the peers whose removals changed, or when `isOpen` did. */
  onChange(listener: (sites: ReadonlySet<string>) => void): () => void;
}

/** Small values that survive a restart, such as paused links, the writer's epoch and last-seen times of peers. */
export interface StateStore {
  loadState(): Promise<ReadonlyMap<string, string>>;
  putState(key: string, value: string): void;
  deleteState(key: string): void;
}

export interface AuditEntry {
  readonly timeMs: number;
  /** `created`, `updated`, `removed`, `kept`, `held`, `approved`, `refused`, `failed`, `released`, `paused`, ... */
  readonly action: string;
  readonly cluster: string;
  readonly service: string;
  readonly instance: string;
  /** The reason with its evidence. */
  readonly reason: Reason;
  /** The person who caused it, if any. */
  readonly by?: Person | undefined;
  readonly change?: RecordedChange | undefined;
  /** The services that `change` concerns. A filter by service finds the entry under each of them. */
  readonly services?: readonly string[] | undefined;
  /** A follower has observed it. The leader records the same, if it is true of the site. */
  readonly following?: true | undefined;
  /** Of `removed`: consumers have lost nothing. The filter for the action `replaced` finds only these. */
  readonly replaced?: true | undefined;
}

/** Append-only and limited in size: the oldest entries are dropped first. */
export interface AuditLog {
  append(entry: AuditEntry): void;
  /** Returns the newest entries first. Filters must match exactly; `beforeMs` is for paging. */
  read(filter: AuditFilter): Promise<readonly AuditEntry[]>;
}

export interface AuditFilter {
  readonly cluster?: string;
  readonly service?: string;
  readonly instance?: string;
  readonly action?: string;
  readonly beforeMs?: number;
  /** Leaves out the entries with `following`. */
  readonly ofSite?: true;
  readonly limit: number;
}

/** Everything that a syncer stores. */
export interface Store extends MappingStore, ExportStateStore, HeldStore, StateStore {
  readonly audit: AuditLog;
  /** The state at the start. `rebuilt` means that the file was broken or lost. */
  readonly origin: {
    readonly kind: 'fresh' | 'opened' | 'rebuilt';
    readonly detail: string;
    /** Whether a rebuilt file got the overrides back from their second copy. */
    readonly hasOverrides?: boolean;
  };
  /** Why the disk refuses writes, if it does. They wait in memory meanwhile. */
  readonly writeError: string | undefined;
  /** Forgets older entries about single copies and services, except the newest thousand and those of people. */
  trimAudit(beforeMs: number): void;
  flush(): Promise<void>;
  close(): Promise<void>;
}
