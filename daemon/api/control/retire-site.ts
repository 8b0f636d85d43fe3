// Closes a site or removes all copies. Also plans this, and reports what remains to do.

import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type { CloseSiteResponse, Person } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { ControlBackend } from './ports.ts';

const actions: readonly string[] = ['', 'plan', 'close', 'reopen'];

/** `named` is empty for all copies. Throws if the site is unknown or connected. */
export function closeSite(
  backend: ControlBackend,
  named: string,
  action: string,
  by: Person,
): CloseSiteResponse {
  const { engine } = backend;
  const cluster = named === '' ? undefined : named;
  if (!actions.includes(action)) {
    throw wrongArgument('action', action, 'plan, close, reopen');
  }
  if (action === 'reopen') backend.closeSite(cluster, true, by);
  if (cluster !== undefined && action !== 'reopen') requireClosable(backend, cluster);
  if (action === 'close') backend.closeSite(cluster, false, by);
  const services = engine.closing(cluster).map(({ copies, isRemoved, ...key }) => {
    return { key, copies, removed: isRemoved };
  });
  const copies = services.reduce((sum, each) => sum + each.copies, 0);
  return { services, copies, closed: action === 'close' };
}

function requireClosable({ engine, sites, identity }: ControlBackend, cluster: string): void {
  const { peers, retired = [] } = sites.status(true);
  const peer = peers.find((each) => each.cluster === cluster);
  if (peer?.link === 'connected') throw new SyncerError('request.site-connected', { cluster });
  const isKnown =
    peer !== undefined || retired.includes(cluster) || engine.closing(cluster).length > 0;
  if (isKnown && cluster !== identity.cluster) return;
  throw new SyncerError('request.not-found', { kind: 'cluster', name: cluster });
}
