// The limits and intervals of replication, and what a higher value costs.

/** The replication versions that this program supports. */
export const ownVersions = { min: 1, max: 1 } as const;

export interface ReplicationLimits {
  /**
   * Records in one frame. Below 100, the cost per message dominates. Above 1,000, nothing is gained,
   * but a change waits longer behind a frame of a snapshot.
   */
  readonly frameRecords: number;
  /**
   * Bytes at which a frame is full, for the same reasons. A larger record has a frame of its own.
   */
  readonly frameBytes: number;
  /**
   * Bytes that may be sent to a peer without acknowledgement. This limits the memory for a slow
   * peer. A higher value helps if bandwidth × round trip is larger: 4 MiB are enough for 80 MB/s at
   * 50 ms.
   */
  readonly windowBytes: number;
  /**
   * How long changes after the first one are collected. A higher value saves messages during many
   * changes, but delays all of them except the first.
   */
  readonly coalesceMs: number;
  /** Shortest interval between heartbeats. With a higher value, silence is noticed later. */
  readonly heartbeatMs: number;
  /**
   * Most heartbeats, and most echoes, that one syncer sends while all its peers hear it often enough. Each costs both
   * ends about 0.1 ms. A pool that would need more is large (`isLargePool`).
   */
  readonly beatsPerSecond: number;
  /** Whether the tunnels of a small pool do without gRPC too (`framed/`). */
  readonly isAlwaysFramed: boolean;
  /**
   * Every nth heartbeat of an idle stream has digests, which cost 2 KB and a comparison of 256
   * numbers.
   */
  readonly digestEveryBeats: number;
  /** After this long without a frame, a peer counts as silent and its stream is closed. */
  readonly silentAfterMs: number;
  /**
   * A replica that is unsure of its registry for this long is left for another one of its site, the next one after twice
   * the time. A higher value leaves us without changes for longer.
   */
  readonly unsureAfterMs: number;
  /**
   * After this long without a frame, the stream of an importer is closed. A higher value keeps dead
   * streams for longer.
   */
  readonly idleTimeoutMs: number;
  /** How long to wait for a Hello before a stream is closed. */
  readonly helloTimeoutMs: number;
  /**
   * How long an export that does not fit into memory is ignored before it is asked for again. Each attempt transfers one
   * window. With a higher value, an export that has shrunk arrives later.
   */
  readonly refusedForMs: number;
  /** How many snapshots in a row may be wrong before the stream is closed. */
  readonly badSnapshots: number;
  /** The largest message. This limits the memory that a hostile message can take. */
  readonly messageBytes: number;
}

export const defaultLimits: ReplicationLimits = {
  frameRecords: 500,
  frameBytes: 192 * 1024,
  windowBytes: 4 * 1024 * 1024,
  coalesceMs: 2,
  heartbeatMs: 1_000,
  beatsPerSecond: 50,
  isAlwaysFramed: false,
  digestEveryBeats: 5,
  silentAfterMs: 5_000,
  unsureAfterMs: 20_000,
  idleTimeoutMs: 30_000,
  helloTimeoutMs: 5_000,
  refusedForMs: 30_000,
  badSnapshots: 3,
  messageBytes: 64 * 1024 * 1024,
};

/** Returns whether a syncer with `streams` in each direction has too many for a heartbeat every `heartbeatMs`. */
export function isLargePool(limits: ReplicationLimits, streams: number): boolean {
  return relativePoolSize(limits, streams) > 1;
}

/** Returns the size of a pool as a multiple of the largest small one. */
export function relativePoolSize(
  { beatsPerSecond, heartbeatMs }: ReplicationLimits,
  streams: number,
): number {
  return (streams * 1_000) / (beatsPerSecond * heartbeatMs);
}

/**
 * A quiet stream passes on one change of the canary in this time, and in a tunnel has about one heartbeat. With a higher
 * value, its delay, clock offset and proof of equality are older.
 */
export const canaryQuietMs = 3_600_000;

/** The quiet streams of a large pool send their heartbeats together, on multiples of this time. */
export const quietGridMs = 5_000;

/**
 * Waking up costs more than a heartbeat, so the streams of a large pool wake up together. With a higher value, more
 * heartbeats wait for each other, which adds to the measured round trip.
 */
export const largePoolGridMs = 200;

/**
 * Shortens a delay so that it ends on the grid, if possible. It uses the wall clock, so that the heartbeats of other
 * sites tend to arrive at the same time.
 */
export function onGrid(delayMs: number, gridMs: number, nowMs: number): number {
  return delayMs <= gridMs ? delayMs : delayMs - ((nowMs + delayMs) % gridMs);
}

/** Longest name of a site, node, epoch or registry, and longest reason, in characters. */
export const maxNameLength = 256;
export const maxReasonLength = 1_024;
