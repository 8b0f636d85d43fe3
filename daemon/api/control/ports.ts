// The interface between the control API and the rest of the daemon. `syncer.ts` provides the real
// one, and tests a small one of their own.

import type { GossipPool, PoolTrouble } from '../../mesh/gossip/pool.ts';
import type { ClusterOperations } from '../../ha/operations.ts';
import type { ConfigProblem } from '../../config/problems.ts';
import type { Doubt } from '../../config/rules-record.ts';
import type { CheckContext } from '../../monitor/diagnostics/check.ts';
import type { CertificateLife } from '../../monitor/health/certificate-conditions.ts';
import type { FailingWebhook } from '../../monitor/health/notify-conditions.ts';
import type { JoinState } from '../../mesh/membership/join-loop.ts';
import type { PoolView } from '../../mesh/membership/peers.ts';
import type { ImportReport } from '../../model/import-report.ts';
import type { LogEntry } from '../../monitor/observability/log-ring.ts';
import type { People } from '../auth/auth.ts';
import type { Person } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { AuditLog } from '../../store/ports.ts';
import type { SyncEngine } from '../../sync/types.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type {
  LookupRequest,
  LookupResponse,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import type {
  AcceptResponse,
  ExpelRequest,
  ExpelResponse,
  InviteRequest,
  InviteResponse,
  JoinPoolRequest,
  JoinPoolResponse,
  Pool,
  SecureRequest,
  SecureResponse,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import type { ErrorCode } from '../../../proto/errors.ts';
import type { MessageKey, MessageParameters } from '../../../proto/translate.ts';

export interface DaemonIdentity {
  readonly cluster: string;
  readonly node: string;
  /** Version of the product. */
  readonly version: string;
  /** Milliseconds since 1970. */
  readonly startedMs: number;
  readonly dataDirectory: string;
  /** The name by which a closed pool knows this site. */
  readonly poolSite?: string | undefined;
}

/** A link on which a peer reads our export. */
export interface ExportLink {
  readonly cluster: string;
  readonly state: 'connecting' | 'connected' | 'silent' | 'left';
  readonly reason: string;
  readonly sinceMs: number;
  readonly transport: 'subscribe' | 'push';
  /** The last revision that the peer has acknowledged, if any. */
  readonly acknowledgedRevision: number | undefined;
  /** When digests last proved that the peer has the same content. */
  readonly provenEqualMs: number | undefined;
  readonly roundTripMs: number | undefined;
  /** The peer's report on its copies, if any. */
  readonly report: ImportReport | undefined;
  /** Since when a person at the peer has paused the import. */
  readonly pausedSinceMs?: number | undefined;
}

/** A problem of the pool, and when it last happened. */
interface RecentTrouble extends PoolTrouble {
  readonly lastMs: number;
}

/** Recent and new lines of the log. Secrets are removed before. */
export interface LogSource {
  /** Returns the stored lines, oldest first. */
  recent(): readonly LogEntry[];
  onLine(listener: (entry: LogEntry) => void): () => void;
}

interface ConfigValue {
  readonly key: string;
  /** Plain data. A secret is `'(hidden)'`. */
  readonly value: unknown;
  /** What the daemon uses instead of a default that does not apply yet. */
  readonly effective?: string | undefined;
  /** `default`, `file …`, `environment …` or `flag …`. */
  readonly source: string;
  /** Whether a flag or the environment sets it, so that the control API cannot change it. */
  readonly locked: boolean;
  /** Whether it takes effect without a restart. */
  readonly live: boolean;
  /** A description in each language, for the keys of registry drivers. */
  readonly about?: Readonly<Record<string, string>>;
}

export interface ConfigView {
  /** Differs after every change. */
  readonly version: string;
  /** Empty without a file. */
  readonly file: string;
  readonly values: readonly ConfigValue[];
  readonly previousVersion: string | undefined;
  /** Whether secrets in the file are encrypted with a key that is kept elsewhere. */
  readonly secretsSealed: boolean;
  /** Whether the rules are those of a site, which only the daemon can change reliably. */
  readonly sharesRules?: boolean | undefined;
}

/** `value` is `undefined` to return to the default. */
export interface ConfigEdit {
  readonly key: string;
  readonly value: unknown;
}

/** One mistake. Its text and remedy are in the error table. */
export interface ConfigMistake {
  readonly code: ErrorCode;
  /** `expected` is in English. */
  readonly parameters: MessageParameters;
  readonly key: string;
  /** What the key may be. */
  readonly expects?: { readonly key: MessageKey; readonly parameters: MessageParameters };
}

/** Copies of one service that other rules would remove. */
export interface RuleLoss {
  readonly service: string;
  /** The cluster of their originals. Empty for copies of our own instances at other clusters. */
  readonly cluster: string;
  readonly count: number;
}

export interface ConfigVerdict {
  readonly problems: readonly ConfigMistake[];
  /** Changed keys that need a restart. */
  readonly restartKeys: readonly string[];
  /** The copies that the change would remove at once, if any. */
  readonly losses?: readonly RuleLoss[];
}

export interface ConfigOutcome extends ConfigVerdict {
  /** The version that applies afterwards. With problems, it is still the old one. */
  readonly version: string;
}

/** How the configuration file differs from the running configuration. */
export interface ConfigStanding {
  /** Why the present file is not used. Empty if it is. */
  readonly mistakes: readonly ConfigProblem[];
  /** Keys that differ and wait for a restart. */
  readonly restartKeys: readonly string[];
  /**
   * Copies that changed rules would remove, if there are so many that a person must confirm it.
   * Otherwise 0.
   */
  readonly waiting: number;
  readonly rules?: RulesStanding;
}

/** How the rules in force relate to the settings of this syncer and of the other replicas. */
export interface RulesStanding {
  /** Why changed rules that may share more wait for a person. */
  readonly doubt: Doubt | undefined;
  /** Why changed rules are not in etcd yet. */
  readonly unshared?: string | undefined;
  /** Keys whose settings here are overridden by the rules of the site. */
  readonly overridden: readonly string[];
  /** The replica that changed the rules of the site last. */
  readonly changedAt: string;
  /** Other replicas whose settings are overridden. */
  readonly otherFiles: readonly string[];
  /** Replicas that do not follow the rules of the site. */
  readonly oldReplicas: readonly string[];
  /** Services that are withheld until the rules of this former leader are known. */
  readonly withheld: { readonly node: string; readonly count: number } | undefined;
  /** Whether the rules of the site need a newer version. */
  readonly isUnreadable: boolean;
}

export interface ApplyOptions {
  /** Rules that would remove many copies wait for a person. */
  readonly isUnconfirmed?: boolean;
  /** The rules in the file replace those of the site. */
  readonly overwrites?: boolean;
}

/** The configuration as the control API reads and changes it. */
export interface ConfigAccess {
  standing(): ConfigStanding;
  view(): ConfigView;
  validate(edits: readonly ConfigEdit[]): ConfigVerdict;
  /** Rejects with `config.changed-meanwhile` if `expectedVersion` is not the present one. */
  apply(
    expectedVersion: string,
    edits: readonly ConfigEdit[],
    how?: ApplyOptions,
  ): Promise<ConfigOutcome>;
  /** Restores the previous version. Rejects like `apply`. */
  rollBack(expectedVersion: string): Promise<ConfigOutcome>;
}

/** A link that opens the page once. */
export interface UiLink {
  readonly url: string;
  /** Milliseconds since 1970. */
  readonly expiresMs: number;
  /** The same for browsers on this machine, which then do not ask about a private certificate. */
  readonly localUrl?: string;
}

/** The members of the pool, and everything that changes them (docs/security.md). */
export interface PoolDesk {
  view(): Pool;
  /** Rejects with `invite.no-address`, or `pool.…` if there is no pool to invite to. */
  invite(wish: Pick<InviteRequest, 'forMs' | 'addresses'>): Promise<InviteResponse>;
  /** Joins a pool and restarts the daemon. Rejects with `invite.…` or `pool.in-another`. */
  join(wish: JoinPoolRequest): Promise<JoinPoolResponse>;
  expel(wish: ExpelRequest): Promise<ExpelResponse>;
  secure(wish: SecureRequest): Promise<SecureResponse>;
}

export interface StorageState {
  /** Why a decision that is in force is not in its file, if that is so. */
  readonly unsaved?: string | undefined;
  /** Set if this run found the state file damaged or missing. `orders` is `kept` or `lost`. */
  readonly lost?:
    { readonly atMs: number; readonly detail: string; readonly orders: string } | undefined;
  /** The files that say that a `waiting` site was in a closed pool. */
  readonly markers?: readonly string[] | undefined;
}

/** Whether decisions are durable. */
export interface Storage {
  state(): StorageState;
  /** Waits until all orders are durable. Rejects with `store.not-durable` or `store.not-shared`. */
  confirmOrders(): Promise<void>;
  /** Writes everything that waits. Returns the reason if the disk refuses. */
  flush(): Promise<string | undefined>;
}

export interface ControlBackend {
  readonly identity: DaemonIdentity;
  readonly engine: SyncEngine;
  /** `undefined` if the daemon runs without a pool. */
  readonly pool: GossipPool | undefined;
  readonly poolDesk: PoolDesk;
  readonly storage: Storage;
  readonly audit: AuditLog;
  readonly people: People;
  readonly logs: LogSource;
  readonly config: ConfigAccess;
  readonly clock: Clock;
  readonly logger: Logger;
  /** `undefined` for a single syncer (`mode: single`). */
  readonly replicas: ClusterOperations | undefined;
  joinState(): JoinState | undefined;
  poolView(): PoolView | undefined;
  /** Problems of the last minutes, one per code and source. */
  troubles(): readonly RecentTrouble[];
  /** Our own certificates, if they could be read. */
  certificates(): readonly CertificateLife[];
  failingWebhooks(): readonly FailingWebhook[];
  exportLinks(): readonly ExportLink[];
  /** The kinds of the peers' registries by cluster, if known. */
  peerRegistryKinds(): ReadonlyMap<string, string>;
  /** Returns the current facts for the self-checks. */
  checkContext(): CheckContext;
  /**
   * Returns a page of a peer's export, over its RPC port. Rejects if the peer does not answer in
   * time.
   */
  lookup(cluster: string, request: LookupRequest, timeoutMs?: number): Promise<LookupResponse>;
  /** Reports changes of membership, links and configuration. The engine reports those of sync. */
  onChange(listener: () => void): () => void;
  /** Returns a link that opens the page as this person. Throws `ui.not-served`. */
  uiLink(person: Person): UiLink;
  /**
   * Closes a site for all replicas (`SyncEngine.close`) or opens it again. `undefined` means all
   * copies here.
   */
  closeSite(cluster: string | undefined, isOpen: boolean, by: Person): void;
  /** Ends the daemon gracefully after the answer was sent. */
  shutdown(reason: string): void;
  /** Stores that a person accepts this machine or its registry (app/accept.ts). */
  accept(dryRun: boolean): AcceptResponse;
  /** Restarts the daemon with the current configuration file. */
  restart(): void;
  /**
   * Leaves the pool, and then ends the daemon. Peers are told that it will be away for `forMs`.
   * Returns how many copies here expire before that.
   */
  leave(forMs: number | undefined): Promise<number>;
}
