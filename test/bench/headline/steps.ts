// The steps of the headline benchmark.

import { goSyncerUnavailable } from '../../support/go-syncer.ts';
import { registryUnavailable } from '../../support/registry.ts';
import type { Step } from '../bench.ts';

export interface StepEntry {
  readonly load: () => Promise<Step>;
  /** The step is stopped after this time, which is about twice what it needs on two idle cores. */
  readonly limitSeconds: number;
  /** The step only waits beside idle daemons. All such steps run first, and at the same time. */
  readonly onlyWaits?: boolean;
  /** Returns why the step cannot run here, or `undefined`. */
  readonly unavailable?: () => string | undefined;
}

export const steps: Readonly<Record<string, StepEntry>> = {
  'registry-load': {
    load: async () => (await import('../registry-load/run.ts')).registryLoadStep,
    limitSeconds: 260,
    onlyWaits: true,
    unavailable: () => registryUnavailable('servicecenter'),
  },
  latency: {
    load: async () => (await import('../latency/run.ts')).latencyStep,
    limitSeconds: 140,
  },
  many: {
    load: async () => (await import('../latency/run.ts')).manyServicesStep,
    limitSeconds: 180,
  },
  // STEPS
  'go-syncer': {
    load: async () => (await import('../go-syncer/run.ts')).goSyncerStep,
    limitSeconds: 300,
    unavailable: () => goSyncerUnavailable() ?? registryUnavailable('servicecenter'),
  },
};
