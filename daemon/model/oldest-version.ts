// The oldest version of this syncer that works in a pool with ours.

import { compareVersions } from '../../proto/versions.ts';

export const oldestVersion = '0.5.0';

/** Takes what a member announces. The first versions did not announce theirs, and a Go syncer has `api` 0. */
export function isTooOld({
  api,
  version = '0',
}: {
  readonly api: number;
  readonly version?: string;
}): boolean {
  return api > 0 && compareVersions(version, oldestVersion) < 0;
}
