// Which sites receive our export: one status per site, from the streams of its members.

import type { ExportStatus } from './ports.ts';
import type { StreamStatus } from '../../mesh/replication/stream-status.ts';
import type { ExportSource } from '../../model/records.ts';

/**
 * Returns a status for each site that has received our export. Each of its replicas has a stream of its own: the
 * replica that writes the copies represents them all, else one that is connected, else the newest. Our own replicas
 * are left out.
 */
export function exportStatuses(
  own: string,
  statuses: readonly StreamStatus[],
  source?: ExportSource,
): readonly ExportStatus[] {
  const speakers = new Map<string, StreamStatus>();
  for (const status of statuses) {
    if (status.direction !== 'export' || status.cluster === own) continue;
    const other = speakers.get(status.cluster);
    if (other === undefined || speaksBefore(status, other)) speakers.set(status.cluster, status);
  }
  return [...speakers.values()].map(({ via, ...status }) => {
    const health = (source?.offerFor?.(status.cluster) ?? source)?.health;
    return {
      ...status,
      withheld: health?.withheld,
      unexported: health?.unexported?.count,
      transport: via === 'push' ? 'push' : 'subscribe',
    };
  });
}

function speaksBefore(status: StreamStatus, other: StreamStatus): boolean {
  const rank = ({ state, report }: StreamStatus): number =>
    state !== 'connected' ? 0 : report === undefined ? 1 : 2;
  const difference = rank(status) - rank(other);
  return difference === 0 ? status.sinceMs > other.sinceMs : difference > 0;
}
