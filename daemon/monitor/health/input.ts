// What the health of a site is assessed from.

import type { Pool } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { UpgradeState } from '../../../proto/gen/syncer/control/v1/upgrade.ts';
import type { ConfigStatus } from '../../config/live/types.ts';
import type { WaitingSite } from '../../mesh/admission/admitted-hosts.ts';
import type { Admission, Member, Routes } from '../../mesh/directory/types.ts';
import type { JoinState } from '../../mesh/membership/join-loop.ts';
import type { RecentProblem } from '../../mesh/membership/membership.ts';
import type { PoolView } from '../../mesh/membership/peers.ts';
import type { Outage } from '../../model/outage.ts';
import type { SyncStatus } from '../../sync/types.ts';
import type { CallFacts } from './call-facts.ts';
import type { CertificateValidity } from './certificate-conditions.ts';
import type { LeadView } from './cluster-conditions.ts';
import type { SecondDaemonHealth } from './move-conditions.ts';
import type { FailingWebhook } from './notify-conditions.ts';
import type { StorageState } from './storage-conditions.ts';
import type { ReportedExport } from './sync-conditions.ts';

/** Copies of a site with addresses that only mean something in its own network. */
export interface PrivateCopies {
  readonly cluster: string;
  readonly networks: readonly string[];
  /** An import rule that would rewrite them, as YAML in one line. */
  readonly rule: string;
}

export interface HealthInput {
  readonly nowMs: number;
  /** Our own node name. */
  readonly node: string;
  readonly sync: SyncStatus;
  /** The oldest first. */
  readonly outages?: readonly Outage[] | undefined;
  /** Sites where a person has paused the import from here, if any. */
  readonly pausedThere?: readonly { readonly cluster: string; readonly sinceMs?: number }[];
  /** Sites that get our changes despite a pause in both directions. */
  readonly stillReceiving?: readonly string[];
  /** Sites that have too little memory for our export, if any. */
  readonly refusedThere?: readonly string[];
  readonly exportStatuses?: readonly ReportedExport[];
  /** `undefined` if the daemon runs without a pool. */
  readonly members: readonly Member[] | undefined;
  readonly join: JoinState | undefined;
  readonly view: PoolView | undefined;
  readonly routes?: Routes;
  readonly admissions?: ReadonlyMap<string, Admission>;
  /** Who waits to be admitted to an open pool. */
  readonly waiting?: readonly WaitingSite[];
  readonly privateCopies?: readonly PrivateCopies[];
  readonly calls?: CallFacts | undefined;
  /** Whether calls through the pool could be requested. */
  readonly canCall?: boolean;
  /** `undefined` for a single syncer. */
  readonly lead?: LeadView | undefined;
  /** Our own certificates, as far as they could be read. */
  readonly certificates: readonly CertificateValidity[];
  /** The state of the configuration file, if it has changed since the start. */
  readonly config?: ConfigStatus;
  /** Who may take part in the pool, if known. */
  readonly pool?: Pick<Pool, 'standing' | 'expelled' | 'expelledBy'> &
    Partial<Pick<Pool, 'sites' | 'workstations' | 'limited' | 'recovery'>>;
  readonly storage?: StorageState;
  readonly upgrade?: Pick<UpgradeState, 'trial' | 'undone'>;
  readonly webhooks?: readonly FailingWebhook[];
  /** Only while this daemon runs that of the new site of a move. */
  readonly secondDaemon?: SecondDaemonHealth | undefined;
  /** The name by which a closed pool knows this site. */
  readonly poolSite?: string | undefined;
  /** Problems of the pool in the last minutes. */
  readonly problems: readonly RecentProblem[];
}
