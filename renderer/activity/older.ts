// Reads the log of decisions page by page, from new to old.

import type { Activity, ListActivityRequest } from '../../proto/gen/syncer/control/v1/control.ts';

/** The most entries of one request. */
const maxEntries = 1_000;

export type Page = Pick<ListActivityRequest, 'beforeMs' | 'limit'>;
type Read = (page: Page) => Promise<{ readonly entries: readonly Activity[] }>;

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
  const { entries: found } = await read({ beforeMs: lastMs + 1, limit });
  const older = found.slice(repeated);
  // All that one request can return is shown already.
  return older.length === 0 && found.length === limit
    ? (await read({ beforeMs: lastMs, limit: count })).entries
    : older;
}

/** Returns all entries before a moment, or up to now. It asks for no more once it has `enough`. */
export async function readAll(
  read: Read,
  beforeMs: number | undefined,
  enough = Infinity,
): Promise<readonly Activity[]> {
  const all: Activity[] = [];
  let page = (await read({ beforeMs, limit: maxEntries })).entries;
  while (page.length > 0) {
    all.push(...page);
    page = all.length < enough ? await readOlder(read, all, maxEntries) : [];
  }
  return all;
}
