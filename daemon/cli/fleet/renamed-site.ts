// A member can rename itself, also to get away from `syncer expel`. So an error about a former name has the present one.

import { SyncerError } from '../../../proto/errors.ts';
import type { Session } from '../session.ts';

/** Returns `pool.renamed` in place of an error that says that there is no such site, and any other error as it is. */
export async function withPresentName(session: Session, error: unknown): Promise<unknown> {
  if (!(error instanceof SyncerError)) return error;
  const { kind, name, site = name } = error.parameters;
  const isUnknown =
    ['manage.unknown-site', 'manage.no-manager'].includes(error.code) ||
    (error.code === 'request.not-found' && kind === 'cluster');
  if (!isUnknown) return error;
  const state = await session
    .connect()
    .then((client) => client.call('getState', {}))
    // The first error is still true.
    .catch(() => undefined);
  const found = state?.pool?.renamed?.sites.find(({ former }) => former === site);
  return found
    ? new SyncerError('pool.renamed', { site: found.former, name: found.present })
    : error;
}
