// The sites to which the export cannot be paused. A Go syncer renews its copies only after a pull, so it would lose them.
// A mirror passes on one export to all that follow it, so these can only be paused together.

import { SyncerError } from '../../../proto/errors.ts';
import type { SyncStatus } from '../../sync/types.ts';
import type { ControlBackend } from './ports.ts';

type Backend = Pick<ControlBackend, 'poolView' | 'exportStatuses'>;

/** Throws `request.export-not-pausable` if a pause of this one site would not hold, or would stop others too. */
export function requirePausableExport(backend: Backend, site: string): void {
  const isGo = isGoSite(backend, site);
  const isMirrored = backend
    .exportStatuses()
    .some(
      (stream) => stream.mirror !== undefined && [stream.cluster, stream.mirror].includes(site),
    );
  if (!isGo && !isMirrored) return;
  throw new SyncerError('request.export-not-pausable', {
    cluster: site,
    why: isGo ? 'go' : 'mirror',
  });
}

/** Returns the sites that get our changes although the export to them is paused. */
export function stillReceiving(backend: Backend, { peers }: SyncStatus): readonly string[] {
  const paused = new Set(peers.flatMap((peer) => (peer.exportPaused === true ? peer.cluster : [])));
  if (paused.size === 0) return [];
  const mirrors = new Map(backend.exportStatuses().map(({ cluster, mirror }) => [cluster, mirror]));
  return [...paused].filter(
    (site) => isGoSite(backend, site) || !paused.has(mirrors.get(site) ?? site),
  );
}

function isGoSite(backend: Backend, site: string): boolean {
  return backend.poolView()?.goSites?.some(({ cluster }) => cluster === site) === true;
}
