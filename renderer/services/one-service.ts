// One row of the matrix in detail, and the way to its instances.

import type { MatrixRow } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { formatRoute } from '../lib/router.svelte.ts';

/** Returns the row with the sources of its cells, or `null` if the service is gone. */
export async function loadService(daemon: DaemonClient, id: string): Promise<MatrixRow | null> {
  const unfiltered = { text: '', app: '', site: '', view: '' };
  const { rows } = await daemon.serviceMatrix({ ...unfiltered, id, offset: 0, limit: 1 });
  return rows[0] ?? null;
}

/** `origin` is empty for the instances of all sites. */
export function instancesLink({ id }: MatrixRow, origin: string): string {
  return formatRoute({ page: 'instances', query: { of: id, cluster: origin } });
}
