/** Returns the values for the texts of `pool-waiting`. Without markers, the reason is a setting. */
export function waitingFacts(
  markers: readonly string[],
  isReplica: boolean,
): Readonly<Record<string, string>> {
  return {
    why: markers.length > 0 ? 'lost' : 'setting',
    files: markers.join(', '),
    mode: isReplica ? 'cluster' : 'single',
  };
}
