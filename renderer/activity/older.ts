// Reads the log of decisions page by page, from new to old.

import type { Activity } from '../../proto/gen/syncer/control/v1/control.ts';

/** The most entries of one request. */
const maxEntries = 1_000;

type Read = (request: {
  readonly beforeMs: number | undefined;
  readonly limit: number;
}) => Promise<readonly Activity[]>;

/**
 * Returns up to `count` entries that follow those in `shown`. A page may end in the middle of a millisecond, for example
 * when many copies were removed at once. So its entries are read again, and those that are shown are left out.
 */
export async function readOlder(
  read: Read,
  shown: readonly Activity[],
  count: number,
): Promise<readonly Activity[]> {
  const lastMs = shown.at(-1)?.timeMs ?? 0;
  const repeated = shown.length - 1 - shown.findLastIndex(({ timeMs }) => timeMs !== lastMs);
  const limit = Math.min(maxEntries, repeated + count);
  const found = await read({ beforeMs: lastMs + 1, limit });
  const older = found.slice(repeated);
  // All that one request can return is shown already.
  return older.length === 0 && found.length === limit
    ? read({ beforeMs: lastMs, limit: count })
    : older;
}

/** Returns all entries before a moment, or up to now. */
export async function readAll(
  read: Read,
  beforeMs: number | undefined,
): Promise<readonly Activity[]> {
  const all: Activity[] = [];
  let page = await read({ beforeMs, limit: maxEntries });
  while (page.length > 0) {
    all.push(...page);
    page = await readOlder(read, all, maxEntries);
  }
  return all;
}
