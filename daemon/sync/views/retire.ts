// What is removed when a site is closed for good, or when all copies are withdrawn before an uninstall. A person has
// decided it, so no proof is needed. Nothing that an application registered is ever included.

import type { LocalService } from '../local/local-view.ts';
import type { SyncState } from '../plan/state.ts';
import type { ClosingService } from '../types.ts';

/** Returns the services with copies from `site`, or from all other sites if it is `undefined`. */
export function closingServices(
  { view, desired, cluster: own }: Pick<SyncState, 'view' | 'desired' | 'cluster'>,
  site: string | undefined,
): readonly ClosingService[] {
  const isClosing = (name: string): boolean => (site ?? name) === name && name !== own;
  const isNeeded = (local: LocalService): boolean =>
    local.natives.size > 0 ||
    [...local.copies.values()].some(({ stamp }) => !isClosing(stamp.originCluster)) ||
    [...desired.contributions(local.keyText)].some(
      ({ peer, verdict }) => verdict.included && !peer.isClosed && !isClosing(peer.cluster),
    );
  return [...view.services()].flatMap((local): readonly ClosingService[] => {
    const { domain, project, environment, app, name, version } = local.service;
    const copies = [...local.copies.values()].filter(({ stamp }) => isClosing(stamp.originCluster));
    const isRemoved = local.madeBy !== undefined && !isNeeded(local);
    const isMade = local.madeBy !== undefined && isClosing(local.madeBy) && isRemoved;
    if (copies.length === 0 && !isMade) return [];
    const key = { domain, project, environment, app, name, version };
    return [{ ...key, copies: copies.length, isRemoved }];
  });
}
