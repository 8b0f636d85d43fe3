// Reads the log of decisions page by page, from new to old.

import type { Activity } from '../../proto/gen/syncer/control/v1/control.ts';

/** The most entries of one request. */
const maxConcurrent = 1_000;

/**
 * Returns up to `count` entries that follow those in `shown`. A page may end in the middle of a millisecond, for example
 * when many copies were removed at once. So its entries are read again, and those that are shown are left out.
 */
export async function readOlder(
  read: (request: {
    readonly beforeMs: number;
    readonly limit: number;
  }) => Promise<readonly Activity[]>,
  shown: readonly Activity[],
  count: number,
): Promise<readonly Activity[]> {
  const lastMs = shown.at(-1)?.timeMs ?? 0;
  const repeated = shown.filter(({ timeMs }) => timeMs === lastMs).length;
  const limit = Math.min(maxConcurrent, repeated + count);
  const found = await read({ beforeMs: lastMs + 1, limit });
  const older = found.slice(repeated);
  // All that one request can return is shown already.
  return older.length === 0 && found.length === limit
    ? read({ beforeMs: lastMs, limit: count })
    : older;
}
