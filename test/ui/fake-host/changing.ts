// What the requests of a page can change in a scenario.

import type { Pool } from '../../../proto/gen/syncer/control/v1/control.ts';

export interface Paused {
  readonly sinceMs: number;
  readonly untilMs: number | undefined;
}

export interface Changing {
  /** By cluster; the empty name stands for all. */
  readonly paused: ReadonlyMap<string, Paused>;
  /** Held removals that still wait, by cluster. */
  readonly held: ReadonlyMap<string, number>;
  /** Keys of the configuration that wait for a restart. */
  readonly restartKeys: readonly string[];
  /** Whether the syncer waits for applications to register again. */
  readonly isWaiting: boolean;
  readonly pool: Pool;
  readonly services: number;
  readonly servicesDown: number;
}
