// Finds the replication version that two sides use.

export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

/** Returns the highest common version, or `undefined` if there is none. */
export function commonVersion(left: VersionRange, right: VersionRange): number | undefined {
  const version = Math.min(left.max, right.max);
  return version >= Math.max(left.min, right.min, 1) ? version : undefined;
}

/** Returns the error message, from the side of `own`. */
export function versionMismatch(own: VersionRange, peer: VersionRange): string {
  const update = peer.min > own.max ? 'update this syncer' : 'update the peer';
  return `no common replication version: here ${show(own)}, there ${show(peer)}; ${update}`;
}

function show({ min, max }: VersionRange): string {
  return min === max ? String(min) : `${min} to ${max}`;
}
