// What is removed when a site is closed for good, or when all copies are withdrawn before an uninstall. A person has
// decided it, so no proof is needed. Nothing that an application registered is ever included.

import type { Service } from '../../model/service.ts';
import type { Removal } from '../apply/write-verifier.ts';
import type { LocalService } from '../local/local-view.ts';
import type { SyncState } from '../plan/state.ts';
import type { ClosingService } from '../types.ts';

/** Returns the services with copies from `site`, or from all other sites if it is `undefined`. */
export function closingServices(
  { view, desired, peers, cluster: own }: Pick<SyncState, 'view' | 'peers' | 'desired' | 'cluster'>,
  site: string | undefined,
  unconfirmed: Iterable<Removal>,
): readonly ClosingService[] {
  const isClosing = (name: string): boolean => (site ?? name) === name && name !== own;
  const isNeeded = (local: LocalService): boolean =>
    local.natives.size > 0 ||
    [...local.copies.values()].some(({ stamp }) => !isClosing(stamp.originCluster)) ||
    [...desired.contributions(local.keyText)].some(
      ({ peer, verdict }) => verdict.included && !peer.isClosed && !isClosing(peer.cluster),
    );
  const byId = new Map<string, ClosingService>();
  const add = (service: Service, count: number, isRemoved: boolean): void => {
    const { serviceId, domain, project, environment, app, name, version } = service;
    const key = { domain, project, environment, app, name, version };
    const row = byId.get(serviceId) ?? { ...key, copies: 0, isRemoved };
    byId.set(serviceId, { ...row, copies: row.copies + count });
  };
  for (const local of view.services()) {
    const copies = [...local.copies.values()].filter(({ stamp }) => isClosing(stamp.originCluster));
    const isRemoved = local.madeBy !== undefined && !isNeeded(local);
    const isMade = local.madeBy !== undefined && isClosing(local.madeBy) && isRemoved;
    if (copies.length > 0 || isMade) add(local.service, copies.length, isRemoved);
  }
  // Once the removal has begun, a copy counts until a read shows that it is gone.
  for (const { service, site: origin } of unconfirmed) {
    if (isClosing(origin) && peers.originOf(origin)?.isClosed === true) {
      add(service, 1, view.byId(service.serviceId) === undefined);
    }
  }
  return [...byId.values()];
}
