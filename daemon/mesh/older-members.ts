// Which members run a version that knows neither recovery keys nor dismissals.

import { knowsDismissals } from '../../proto/versions.ts';
import type { Directory } from './directory/directory.ts';
import type { ClosedPool } from './trust/closed-pool.ts';

export function olderMembers(directory: Pick<Directory, 'syncers'>): string[] {
  const older = directory.syncers().filter(({ info }) => !knowsDismissals(info.version ?? '0'));
  return [...new Set(older.map(({ info }) => info.cluster))];
}

/** Of a member that has been away for long, only the mark of its rules tells that its version is new. */
export function mayHaveOlderMembers(
  { roster, rulesMarks }: ClosedPool,
  directory: Pick<Directory, 'syncers'>,
): boolean {
  const listed = directory.syncers().map(({ info }) => info.cluster);
  const known = new Set([...listed, ...rulesMarks.stored.map(([site]) => site)]);
  const older = olderMembers(directory);
  return roster.siteNames.some((name) => older.includes(name) || !known.has(name));
}
