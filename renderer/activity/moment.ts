// A moment in a link, which people in other time zones may open, and in a field, which shows the reader's time.

const minuteMs = 60_000;

/** Returns the moment of a link. Without a time zone, it means the reader's. */
export function momentOf(link: string): number | undefined {
  const ms = new Date(link).getTime();
  return Number.isNaN(ms) ? undefined : ms;
}

/** Returns the value of a `datetime-local` field for a moment. */
export function toField(ms: number): string {
  const offsetMs = new Date(ms).getTimezoneOffset() * minuteMs;
  return new Date(ms - offsetMs).toISOString().slice(0, 'yyyy-mm-ddThh:mm'.length);
}

/** Returns the part of a link for the value of such a field; empty: none. */
export function toLink(field: string): string {
  const ms = momentOf(field);
  return ms === undefined ? '' : new Date(ms).toISOString().replace(/:\d\d\.\d+Z$/, 'Z');
}
