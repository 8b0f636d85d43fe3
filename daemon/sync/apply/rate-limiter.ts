// Limits how often one key is written, with a token bucket: some writes at once, then one every half second. So a
// single change never waits, and a flapping instance costs the registry no more than that.

import type { WriteJob } from './write-job.ts';

/** Time in which one write is earned back, and so the delay of the last state of a flapping instance. */
export const refillIntervalMs = 500;
export const bucketSize = 10;
/** The longest pause between writes of the same content, which doubles each time. */
const longestPauseMs = 600_000;

/** The bucket of one key. */
export interface TokenBucket {
  /** When the bucket is full again. */
  readonly fullAtMs: number;
  readonly contentKey: WriteJob['contentKey'];
  /** How often the same content was written in a row without the bucket becoming full. */
  readonly repeats: number;
}

export const fullBucket: TokenBucket = { fullAtMs: 0, contentKey: '', repeats: 0 };

/** Returns when this content may be written. A removal does not wait for the writes before it. */
export function writableAtMs(
  bucket: TokenBucket,
  contentKey: WriteJob['contentKey'],
  isRemoval: boolean,
): number {
  if (isRemoval && contentKey !== bucket.contentKey) return Number.NEGATIVE_INFINITY;
  return bucket.fullAtMs - (bucketSize - 1) * refillIntervalMs;
}

/**
 * Returns the bucket after a write. With `slows`, writing the same content repeatedly takes longer each time, because
 * the registry, or somebody there, keeps changing it. Copies that somebody removes are restored at the normal rate.
 */
export function spend(
  bucket: TokenBucket,
  contentKey: WriteJob['contentKey'],
  slows: boolean,
  nowMs: number,
): TokenBucket {
  const repeats =
    contentKey === bucket.contentKey && bucket.fullAtMs > nowMs ? bucket.repeats + 1 : 0;
  const doublings = slows ? Math.min(16, Math.max(0, repeats - bucketSize)) : 0;
  const costMs = Math.min(longestPauseMs, refillIntervalMs * 2 ** doublings);
  return { fullAtMs: Math.max(nowMs, bucket.fullAtMs) + costMs, contentKey, repeats };
}
