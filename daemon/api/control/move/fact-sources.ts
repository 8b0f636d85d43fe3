// Where a site finds the facts that it reports about a move.

import type { BuiltInFeatures } from '../../../registry/driver.ts';
import type { Clock } from '../../../support/clock.ts';
import type { SyncEngine } from '../../../sync/types.ts';
import type { CallerSources } from '../callers.ts';

export interface FactSources extends CallerSources {
  readonly engine: Pick<
    SyncEngine,
    'status' | 'services' | 'siteServices' | 'copiedServices' | 'differences'
  >;
  readonly otherContent?: BuiltInFeatures['otherContent'] | undefined;
  readonly clock: Pick<Clock, 'nowMs' | 'monotonicMs'>;
}
