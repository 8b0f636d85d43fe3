// How what consumers here find differs from the origin, and how it came about.

import type { ViewDifference } from '../../model/consumer-view.ts';
import type { Reason } from '../../model/reason.ts';
import type { InstanceRow } from './rows.ts';

/** How what consumers here see of an instance differs from its origin. */
export type DifferenceKind =
  /** Not written yet. */
  | 'waiting'
  /** Not written, because a person has paused the import. */
  | 'paused'
  /** The registry refuses it. */
  | 'refused'
  /** Its removal waits for a person, or a person keeps it. */
  | 'held'
  /** Its origin no longer exports it, and there is no proof yet that it has left. */
  | 'dead-copy'
  /** Left out by a rule here. */
  | 'excluded'
  /** Another instance has its endpoint. */
  | 'conflict'
  /** Consumers find it, because another sync tool or the registry's own replication has copied it. */
  | 'other-tool'
  /** Its record from the origin is invalid. */
  | 'unreadable'
  /** Nobody can reach it. */
  | 'unreachable'
  /** It is kept from callers for another reason, because they have a better instance. */
  | 'fallback'
  /** It is here, and consumers do not get what they get at the origin. */
  | ViewDifference['kind']
  /** Its copy was removed, because its origin has been silent for too long. */
  | 'expired'
  /** A person has withdrawn all copies. */
  | 'withdrawn'
  /** It is itself a copy. */
  | 'echo'
  /** It is registered twice during a move, and consumers get it once. */
  | 'twin';

export interface Difference {
  readonly kind: DifferenceKind;
  readonly row: InstanceRow;
  readonly reason: Reason;
  /** Since when they differ, as far as known here, milliseconds since 1970. */
  readonly sinceMs: number;
}
