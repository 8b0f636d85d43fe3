// The state of a running story, which world.ts changes and invariants.ts checks.

import type { Clock } from '../../daemon/support/clock.ts';
import type { ModelProcess } from '../../daemon/support/model-process.fixture.ts';
import type { SyncEngine } from '../../daemon/sync/types.ts';
import type { Application } from './application.ts';
import type { MemoryStream } from './memory-stream.ts';
import type { MemoryDisk, MemoryStore } from './memory-store.ts';
import type { ModelRegistry } from './model-registry.ts';
import type { SiteClock } from './site-clock.ts';
import type { Story } from './story.ts';

export interface Site {
  readonly name: string;
  readonly index: number;
  readonly clock: SiteClock;
  readonly registry: ModelRegistry;
  readonly disk: MemoryDisk;
  store: MemoryStore | undefined;
  engine: SyncEngine | undefined;
  process: ModelProcess | undefined;
  /** Whether its process is still shutting down, which a new one has to wait for. */
  stopping: boolean;
}

export interface WorldState {
  readonly clock: Clock;
  readonly story: Story;
  readonly sites: readonly Site[];
  readonly apps: readonly Application[];
  readonly links: ReadonlyMap<string, MemoryStream>;
}
