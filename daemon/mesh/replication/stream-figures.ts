// The counters of one direction between two sites.

import type { ImportReport } from '../../model/import-report.ts';
import type { Follower } from './frames.ts';

export interface SnapshotFigures {
  readonly atMs: number;
  readonly durationMs: number;
  readonly records: number;
  readonly bytes: number;
}

/** Counters over all sessions of a stream. */
export interface StreamFigures {
  bytesIn: number;
  bytesOut: number;
  /** Including removals. */
  recordsIn: number;
  recordsOut: number;
  snapshots: number;
  /** The last complete one. */
  lastSnapshot: SnapshotFigures | undefined;
  /** Records that a comparison of digests has corrected. */
  repaired: number;
  /** When digests last proved that both sides are equal, wall clock. */
  provenEqualMs: number | undefined;
  /**
   * Only for exports: the revision up to which the peer has everything, according to the present
   * stream.
   */
  acknowledgedRevision: number | undefined;
  roundTripMs: number | undefined;
  /** The exporter's clock minus the importer's. */
  clockOffsetMs: number | undefined;
  /** Only for exports: the peer's last report on its copies, with times by our clock. */
  report: ImportReport | undefined;
  /** Only for exports: since when the peer has reported that an operator paused the import. */
  pausedSinceMs: number | undefined;
  /** Only for exports: the sites that follow us through the peer, with times by our clock. */
  followers: readonly Follower[];
}

export function newFigures(): StreamFigures {
  return {
    bytesIn: 0,
    bytesOut: 0,
    recordsIn: 0,
    recordsOut: 0,
    snapshots: 0,
    lastSnapshot: undefined,
    repaired: 0,
    provenEqualMs: undefined,
    acknowledgedRevision: undefined,
    roundTripMs: undefined,
    clockOffsetMs: undefined,
    report: undefined,
    pausedSinceMs: undefined,
    followers: [],
  };
}
