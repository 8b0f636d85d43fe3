// The times of the exchange with Go syncers.

/** A Go syncer reads its registry, and announces that, once in this time. */
export const goTickMs = 30_000;

/** We announce at least this often, because a Go syncer renews its copies only then. */
export const announceEveryMs = 25_000;

/**
 * The lease of our instances at a Go site. A longer one survives a longer stop of this syncer, but a copy that the Go
 * syncer has lost track of stays that much longer, too.
 */
export const leaseSeconds = 300;
