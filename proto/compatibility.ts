// Versions of other members.

/** Whether a member's version is older than 0.4.0, and so knows neither renames nor workstations. */
export function isBefore040({ version }: { readonly version?: string }): boolean {
  return version === undefined || /^0\.[0-3]\./.test(version);
}
