// Checksums of a set of records. Both ends of a replication compare them to prove that they hold the
// same. The key of a record determines one of 256 buckets, and a bucket's checksum is the exclusive or of
// those of its records, so records can be added and removed in any order. Both ends must compute
// them in the same way, so a change here needs a new replication version.

import { xor52 } from '../support/hash.ts';
import { bucketCount } from './records.ts';

/** Returns the bucket of a key, in [0, `bucketCount`). */
export function bucketOf(key: string): number {
  let state = 0x811c9dc5;
  for (let index = 0; index < key.length; index++) {
    state = Math.imul(state ^ key.charCodeAt(index), 0x01000193);
  }
  return finish(state) % bucketCount;
}

/**
 * Returns the digest of one record, an integer in [0, 2^52). Key and hash are mixed, not combined: two records that
 * have swapped their contents give a different digest.
 */
export function recordDigest(key: string, hash: number): number {
  let left = 0xdeadbeef ^ Math.floor(hash / 2 ** 32);
  let right = 0x41c6ce57 ^ hash;
  for (let index = 0; index < key.length; index++) {
    const code = key.charCodeAt(index);
    left = Math.imul(left ^ code, 0x9e3779b1);
    right = Math.imul(right ^ code, 0x5f356495);
  }
  const low = finish(left ^ Math.imul(right, 0x85ebca6b));
  const high = finish(right ^ Math.imul(left, 0xc2b2ae35)) & 0xfffff;
  return high * 2 ** 32 + low;
}

/** Digests of a changing set: one number per bucket. */
export class DigestTable {
  readonly #digests: number[] = new Array<number>(bucketCount).fill(0);

  /** Adds a record, or removes one that is present. */
  toggle(key: string, hash: number): void {
    const bucket = bucketOf(key);
    this.#digests[bucket] = xor52(this.#digests[bucket] ?? 0, recordDigest(key, hash));
  }

  /** A copy of the present digests, `bucketCount` of them. */
  values(): readonly number[] {
    return this.#digests.slice();
  }
}

/** Returns the buckets in which our digests differ from theirs. */
export function differingBuckets(ours: readonly number[], theirs: readonly number[]): number[] {
  return [...theirs.keys()].filter((bucket) => ours[bucket] !== theirs[bucket]);
}

/** Returns one number for all digests. It proves as much as they do, but does not show where two sets differ. */
export function checksumOf(digests: readonly number[]): number {
  return digests.reduce((sum, digest) => xor52(sum, digest), 0);
}

function finish(state: number): number {
  let mixed = state ^ (state >>> 16);
  mixed = Math.imul(mixed, 0x85ebca6b);
  mixed ^= mixed >>> 13;
  mixed = Math.imul(mixed, 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}
