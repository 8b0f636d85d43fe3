// Where a site finds the facts that it reports about a move.

import type { ImportReport } from '../../model/import-report.ts';
import type { BuiltInFeatures } from '../../registry/driver.ts';
import type { Clock } from '../../support/clock.ts';
import type { SyncEngine } from '../../sync/types.ts';
import type { CallerSources } from '../../api/control/callers.ts';

export interface FactSources extends CallerSources {
  readonly engine: Pick<
    SyncEngine,
    | 'status'
    | 'services'
    | 'siteServices'
    | 'copiedServices'
    | 'differences'
    | 'callRequests'
    | 'ruleInventory'
  >;
  /** What a site says about its copies of our instances. */
  readonly reportOf: (site: string) => Pick<ImportReport, 'copies' | 'unreachable'> | undefined;
  readonly otherContent?: BuiltInFeatures['otherContent'] | undefined;
  readonly clock: Pick<Clock, 'nowMs' | 'monotonicMs'>;
}
