// The steps of the headline benchmark.

import { goSyncerUnavailable } from '../../support/go-syncer.ts';
import { registryUnavailable } from '../../support/registry.ts';
import type { BenchContext, Figure } from '../bench.ts';

export interface StepEntry {
  readonly load: () => Promise<
    (context: BenchContext, onWaiting: () => void) => Promise<readonly Figure[]>
  >;
  /** The step is stopped after this time, which is about twice what it needs on two idle cores. */
  readonly limitSeconds: number;
  /**
   * The step that runs `first` has the machine until it calls `onWaiting`. Then all steps join it that only wait beside
   * idle daemons (`together`). The others follow one by one (`alone`).
   */
  readonly runs: 'first' | 'together' | 'alone';
  /** The step compares with the last release. */
  readonly needsRelease?: boolean;
  /** Returns why the step cannot run here, or `undefined`. */
  readonly unavailable?: () => string | undefined;
}

/** In the order of the table. */
export const steps: Readonly<Record<string, StepEntry>> = {
  'registry-load': {
    load: async () => (await import('../registry-load/run.ts')).registryLoadStep,
    needsRelease: true,
    limitSeconds: 260,
    runs: 'together',
    unavailable: () => registryUnavailable('servicecenter'),
  },
  latency: {
    load: async () => (await import('../latency/run.ts')).latencyStep,
    needsRelease: true,
    limitSeconds: 140,
    runs: 'alone',
  },
  import: {
    load: async () => (await import('../import/run.ts')).importStep,
    limitSeconds: 140,
    runs: 'alone',
  },
  storm: {
    load: async () => (await import('../storm/run.ts')).stormStep,
    limitSeconds: 120,
    runs: 'alone',
  },
  cli: {
    load: async () => (await import('../answers/run.ts')).commandsStep,
    limitSeconds: 180,
    runs: 'alone',
  },
  'go-syncer': {
    load: async () => (await import('../go-syncer/run.ts')).goSyncerStep,
    limitSeconds: 300,
    runs: 'first',
    unavailable: () => goSyncerUnavailable() ?? registryUnavailable('servicecenter'),
  },
};
