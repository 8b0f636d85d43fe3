// What the write queue is given.

import type { WriteResult } from '../../registry/driver.ts';

/** Kinds of work for the registry. Each has a concurrency limit of its own, because their latencies differ. */
export type WriteWork = 'service' | 'put' | 'remove';

/** Something to be written. The content is only worked out when the job runs, so it is up to date. */
export interface WriteJob {
  /** Identifies what is written. Only one write per key runs at a time. */
  readonly key: string;
  readonly priority: number;
  readonly cluster: string;
  /** Names of what is written. `instance` is empty for the service itself. */
  readonly service: string;
  readonly instance: string;
  /** Identifies the content. Writing the same repeatedly slows down, unless it had vanished (`add`, `fill`). */
  readonly contentKey: string | number;
  readonly work: WriteWork;
  /** Does the write; returns `undefined` if it is no longer necessary. */
  run(signal: AbortSignal): Promise<WriteResult<unknown> | undefined>;
}
