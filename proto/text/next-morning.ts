/** Eight in the morning of the reader: today's, or else tomorrow's. Pauses for a night end there. */
export function nextMorningMs(nowMs: number): number {
  const today = new Date(nowMs).setHours(8, 0, 0, 0);
  return today > nowMs ? today : new Date(today).setDate(new Date(today).getDate() + 1);
}
