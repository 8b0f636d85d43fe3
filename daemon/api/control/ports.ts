// The interface between the control API and the rest of the daemon. `syncer.ts` provides the real
// one, and tests a small one of their own.

import type { ReplicaCalls } from '../../ha/replica-calls.ts';
import type { Directory } from '../../mesh/directory/directory.ts';
import type { ReplicaGuide } from '../../ha/guide/guide.ts';
import type { ClusterOperations } from '../../ha/operations.ts';
import type { ConfigAccess, ConfigError } from '../../config/live/types.ts';
import type { Config } from '../../config/schema.ts';
import type { MemberCalls } from '../../mesh/member-calls.ts';
import type { RecentProblem } from '../../mesh/membership/membership.ts';
import type { PoolAdmin } from '../../mesh/pool-admin.ts';
import type { StorageState } from '../../monitor/health/storage-conditions.ts';
import type { CheckContext } from '../../monitor/diagnostics/check.ts';
import type { CertificateValidity } from '../../monitor/health/certificate-conditions.ts';
import type { FailingWebhook } from '../../monitor/health/notify-conditions.ts';
import type { AdmittedHosts } from '../../mesh/admission/admitted-hosts.ts';
import type { JoinState } from '../../mesh/membership/join-loop.ts';
import type { PoolView } from '../../mesh/membership/peers.ts';
import type { StreamStatus } from '../../mesh/replication/stream-status.ts';
import type { CallGateway } from '../../model/calls.ts';
import type { ImportReport } from '../../model/import-report.ts';
import type { LogSource } from '../../../proto/log/log-ring.ts';
import type { Auth } from '../auth/auth.ts';
import type { AcceptResponse, Person } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { MoveSteps } from '../../move/report/ports.ts';
import type { SiteViews } from './site-views.ts';
import type { BuiltInFeatures } from '../../registry/driver.ts';
import type { AuditLog } from '../../store/ports.ts';
import type { DialFacts } from '../../sync/export/call-grants.ts';
import type { SiteHistory } from '../../sync/measure/site-history.ts';
import type { HeldSources } from '../../sync/removal/held-review.ts';
import type { SyncEngine } from '../../sync/types.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type {
  ConsumerNames,
  ConsumerNamesRequest,
  LookupRequest,
  LookupResponse,
  MoveFacts,
  MoveFactsRequest,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import type { DemoAccess } from './demo.ts';
import type { Fleet } from './fleet/fleet.ts';
import type { Health } from '../../store/data-dir/health-schema.ts';
import type { Installers } from '../../upgrade/installers.ts';
import type { Upgrades } from '../../upgrade/upgrades.ts';

export interface DaemonIdentity {
  readonly cluster: string;
  readonly node: string;
  /** Version of the product. */
  readonly version: string;
  /** Milliseconds since 1970. */
  readonly startedMs: number;
  readonly dataDirectory: string;
  /** `undefined`: not known. */
  readonly startsAtBoot?: boolean | undefined;
  /** The name by which a closed pool knows this site. */
  readonly poolSite?: string | undefined;
}

/** A link on which a peer reads our export. */
export interface ExportStatus {
  readonly cluster: string;
  /** The syncer at the other end. It is the leader there if it sends a report. */
  readonly node?: string;
  readonly state: 'connecting' | 'connected' | 'silent' | 'left';
  readonly reason: string;
  readonly sinceMs: number;
  readonly transport: 'subscribe' | 'push';
  /** The site that passes our export on to the peer from its own copy of it. */
  readonly mirror?: string | undefined;
  /** The last revision that the peer has acknowledged, if any. */
  readonly acknowledgedRevision: number | undefined;
  /** When digests last proved that the peer has the same content. */
  readonly provenEqualMs: number | undefined;
  readonly roundTripMs: number | undefined;
  /** Instances that the rules here do not offer to the peer. */
  readonly withheld?: number | undefined;
  /** Services that would be offered to that site, and that cannot be exported. */
  readonly unexported?: number | undefined;
  /** The peer's report on its copies, if any. */
  readonly report: ImportReport | undefined;
  /** Since when a person at the peer has paused the import. */
  readonly pausedSinceMs?: number | undefined;
}

/** The members of the pool, and what can be asked of them. */
export type PoolAccess = Pick<Directory, 'node' | 'members'> & MemberCalls;

/** A link that opens the page once. */
export interface UiLink {
  readonly url: string;
  /** Milliseconds since 1970. */
  readonly expiresMs: number;
  /** The same for browsers on this machine, which then do not ask about a private certificate. */
  readonly localUrl?: string;
  /** That of the sample sites opens it any number of times. */
  readonly isReusable?: boolean;
}

/** Whether decisions are durable. */
export interface Storage {
  state(): StorageState;
  /** Waits until all overrides are durable. Rejects with `store.not-durable` or `store.not-shared`. */
  confirmOverrides(): Promise<void>;
  /** Writes everything that waits. Returns the reason if the disk refuses. */
  flush(): Promise<string | undefined>;
}

export interface ControlBackend {
  readonly identity: DaemonIdentity;
  readonly engine: SyncEngine;
  readonly sites: SiteViews;
  /** Missing without a closed pool with links. */
  readonly gateway?:
    | Pick<CallGateway, 'pathTo' | 'portState' | 'try' | 'probe' | 'traffic'>
    | undefined;
  /** Whether the settings let other sites call through the pool: instances here, or third sites. */
  servesCalls(): boolean;
  /** How many ports `calls.ports` has. */
  readonly callPorts: number;
  /** Returns what the gateway must never dial, and the addresses of these host names. */
  dialFacts(names: readonly string[]): Promise<DialFacts>;
  readonly heldSources: HeldSources;
  /** `undefined` if the daemon runs without a pool. */
  readonly pool: PoolAccess | undefined;
  readonly poolAdmin: PoolAdmin;
  readonly storage: Storage;
  readonly audit: AuditLog;
  readonly history: Pick<SiteHistory, 'read' | 'copiesDayAgo'>;
  readonly auth: Auth;
  readonly logs: LogSource;
  readonly config: ConfigAccess;
  readonly clock: Clock;
  readonly logger: Logger;
  /** `undefined` for a single syncer (`mode: single`). */
  readonly replicas: ClusterOperations | undefined;
  /** Missing for a single syncer, and while another replica is being answered. */
  readonly replicaCalls?: ReplicaCalls | undefined;
  /** Missing without a closed pool. */
  readonly fleet?: Fleet | undefined;
  readonly guide: ReplicaGuide;
  readonly upgrades: Upgrades;
  /** What the next version has to match. */
  measureHealth(): Promise<Health>;
  readonly installers: Installers;
  joinState(): JoinState | undefined;
  poolView(): PoolView | undefined;
  /** Problems of the last minutes, one per code and source. */
  problems(): readonly RecentProblem[];
  /** Our own certificates, if they could be read. */
  certificates(): readonly CertificateValidity[];
  /** The kind of a site's registry as it was last heard; empty if never. */
  lastKindOf(site: string): string;
  failingWebhooks(): readonly FailingWebhook[];
  exportStatuses(): readonly ExportStatus[];
  /** How the export of each peer comes here, and the kind of its registry. */
  importStatuses(): readonly Pick<StreamStatus, 'cluster' | 'registryKind' | 'relay' | 'via'>[];
  readonly consumersOf: BuiltInFeatures['consumersOf'] | undefined;
  /** Asks the site that has made a code, without using it up. */
  previewInvitation(
    code: string,
  ): Promise<{ readonly site?: string | undefined; readonly replica?: boolean | undefined }>;
  readonly moves: MoveSteps;
  /** Asks a site, which may be this one, for its part of the report of a move. Rejects if it does not answer. */
  moveFacts(site: string, request: MoveFactsRequest, timeoutMs: number): Promise<MoveFacts>;
  /** Asks another site for the names of some services there. Rejects if it does not answer. */
  consumerNames(
    site: string,
    request: ConsumerNamesRequest,
    timeoutMs: number,
  ): Promise<ConsumerNames>;
  /** Returns the current facts for the self-checks. */
  checkContext(): CheckContext;
  /**
   * Returns a page of a peer's export, over its RPC port. Rejects if the peer does not answer in
   * time.
   */
  lookup(site: string, request: LookupRequest, timeoutMs?: number): Promise<LookupResponse>;
  /** Reports changes of membership, links and configuration. The engine reports those of sync. */
  onChange(listener: () => void): () => void;
  /** Set at a sample site. */
  readonly demo?: DemoAccess | undefined;
  /** Returns a link that opens the page as this person. Throws `ui.not-served`. */
  uiLink(person: Person): UiLink;
  /**
   * Closes a site for all replicas (`SyncEngine.close`) or opens it again. `undefined` means all
   * copies here.
   */
  closeSite(site: string | undefined, isOpen: boolean, by: Person): void;
  /** Ends the daemon gracefully after the answer was sent. */
  shutdown(reason: string): void;
  /** Stores another name for this site, and restarts (app/rename.ts). */
  rename(name: string, dryRun: boolean): Promise<void>;
  /** Who waits to take part in an open pool. */
  readonly admission: Pick<AdmittedHosts, 'waiting' | 'meantBy' | 'admit' | 'forget'> & {
    hasStrangers(): boolean;
    waitingMembers(): ReturnType<Directory['members']>;
  };
  /** Stores that a person accepts this machine or its registry (app/accept.ts). */
  accept(dryRun: boolean): AcceptResponse;
  /** Refuses settings that lead to the registry of another site. It reads that registry, and never rejects. */
  registryProblem(after: Config): Promise<ConfigError | undefined>;
  /** Whether settings wait for a restart, or are on trial. */
  hasUnsettledConfig(): boolean;
  /** Tells the peers that it will be back, and ends the daemon so that systemd starts it again. */
  stopForUpgrade(): void;
  /** Restarts the daemon with the current configuration file. */
  restart(): void;
  /** How long the registry can keep its copies without this syncer. `Infinity` if it has none, or a replica renews them. */
  copiesLastMs(): number;
  /**
   * Leaves the pool, and then ends the daemon. Peers are told that it will be away for `forMs`.
   * Returns how many copies here expire before that.
   */
  leave(
    forMs: number | undefined,
    beforeGoodbye?: (shortLeases: number) => Promise<void>,
  ): Promise<number>;
}
