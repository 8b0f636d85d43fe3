// Closes a site or removes all copies. Also plans this, and reports what remains to do.

import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type { CloseSiteResponse, Person } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { ControlBackend } from './ports.ts';

const actions: readonly string[] = ['', 'plan', 'close', 'reopen'];

/** `named` is empty for all copies. Throws if the site is unknown or connected. */
export function closeSite(
  backend: Pick<ControlBackend, 'identity' | 'engine' | 'sites' | 'closeSite' | 'admission'>,
  named: string,
  action: string,
  by: Person,
): CloseSiteResponse {
  const { engine } = backend;
  const site = named === '' ? undefined : named;
  if (!actions.includes(action)) {
    throw wrongArgument('action', action, 'plan, close, reopen');
  }
  if (action === 'reopen') backend.closeSite(site, true, by);
  if (site !== undefined && action !== 'reopen') requireClosable(backend, site);
  if (action === 'close') backend.closeSite(site, false, by);
  if (action === 'close' && site !== undefined) backend.admission.forget(site);
  const services = engine.closing(site).map(({ copies, isRemoved, ...key }) => {
    return { key, copies, removed: isRemoved };
  });
  const copies = services.reduce((sum, each) => sum + each.copies, 0);
  return { services, copies, closed: action === 'close' };
}

function requireClosable(
  { engine, sites, identity }: Pick<ControlBackend, 'identity' | 'engine' | 'sites'>,
  site: string,
): void {
  const { peers, retired = [] } = sites.status();
  const peer = peers.find((each) => each.cluster === site);
  if (peer?.link === 'connected')
    throw new SyncerError('request.site-connected', { cluster: site });
  const isKnown = peer !== undefined || retired.includes(site) || engine.closing(site).length > 0;
  if (isKnown && site !== identity.cluster) return;
  throw new SyncerError('request.not-found', { kind: 'cluster', name: site });
}
