// For tests that expect a time of day without a date.

/** Returns a time zone in which it is about noon: after midnight, a time of the day before would get its date. */
export function zoneAtNoon(): string {
  // The sign in these names is that of POSIX: west is positive.
  const hoursWest = new Date().getUTCHours() - 12;
  return `Etc/GMT${hoursWest < 0 ? '' : '+'}${hoursWest}`;
}
