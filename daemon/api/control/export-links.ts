// Which clusters receive our export: one link per cluster, from the streams of its members.

import type { ExportLink } from './ports.ts';
import type { LinkStatus } from '../../mesh/replication/link-status.ts';
import type { ExportSource } from '../../model/records.ts';

/**
 * Returns a link for each cluster that has received our export. Each of its replicas has a stream of its own: the
 * replica that writes the copies represents them all, else one that is connected, else the newest. Our own replicas
 * are left out.
 */
export function exportLinks(
  own: string,
  links: readonly LinkStatus[],
  source?: ExportSource,
): readonly ExportLink[] {
  const speakers = new Map<string, LinkStatus>();
  for (const link of links) {
    if (link.direction !== 'export' || link.cluster === own) continue;
    const other = speakers.get(link.cluster);
    if (other === undefined || speaksBefore(link, other)) speakers.set(link.cluster, link);
  }
  return [...speakers.values()].map(({ via, ...link }) => {
    const health = (source?.offerFor?.(link.cluster) ?? source)?.health;
    return {
      ...link,
      withheld: health?.withheld,
      unexported: health?.unexported?.count,
      transport: via === 'push' ? 'push' : 'subscribe',
    };
  });
}

function speaksBefore(link: LinkStatus, other: LinkStatus): boolean {
  const rank = ({ state, report }: LinkStatus): number =>
    state !== 'connected' ? 0 : report === undefined ? 1 : 2;
  const difference = rank(link) - rank(other);
  return difference === 0 ? link.sinceMs > other.sinceMs : difference > 0;
}
