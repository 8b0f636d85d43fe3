// What a syncer answers only to the other syncers of its own site. `ha/guide` provides it.

import type {
  DismissRequest,
  DismissResponse,
  HandOverRequest,
  HandOverResponse,
  Readiness,
  ReadinessRequest,
  SiteSettings,
} from '../../../proto/gen/syncer/pool/v1/pool.ts';

/** The answers of a replica to the single syncer that it waits for. */
export interface StandbyService {
  reportReadiness(request: ReadinessRequest): Promise<Readiness>;
  handOver(request: HandOverRequest, isTrusted: boolean): Promise<HandOverResponse>;
  dismiss(request: DismissRequest): Promise<DismissResponse>;
}

export interface SiteService {
  /** For a machine that has presented an invitation for a replica. That of a manager yields no secrets. */
  settings(isByManager: boolean): SiteSettings;
  /** Whether each replica runs an etcd member of its own. */
  readonly needsEtcd: boolean;
  readonly standby: StandbyService;
}
