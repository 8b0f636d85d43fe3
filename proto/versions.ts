// Orders the versions of syncers, frameworks and services.

/** Only the numbers count, so that no release is behind its own preview. */
export function compareVersions(one: string, other: string): number {
  // Most are equal, and `localeCompare` builds a collator each time.
  if (one === other) return 0;
  return numbersOf(one).localeCompare(numbersOf(other), 'en', { numeric: true });
}

function numbersOf(version: string): string {
  return /^\d+(?:\.\d+)*/.exec(version)?.[0] ?? '';
}

/** Whether a version knows recovery keys, and stops for good when it is removed or replaced. */
export function knowsDismissals(version: string): boolean {
  return compareVersions(version, '0.6.0') >= 0;
}
