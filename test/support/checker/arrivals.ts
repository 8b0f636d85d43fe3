import { readHistory } from './history.ts';

/** Returns when a lab got each instance, by the instance's id at its origin. */
export async function arrivalsAt(url: string): Promise<ReadonlyMap<string, number>> {
  const times = new Map<string, number>();
  for (const { kind, instance, atMs } of await readHistory(url)) {
    if (kind !== 'instance-registered' || instance === undefined) continue;
    times.set(instance.properties?.['syncer-origin-instance'] ?? instance.instanceId, atMs);
  }
  return times;
}
