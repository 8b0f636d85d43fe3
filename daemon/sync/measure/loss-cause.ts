// Decides whether a service without instances here has lost them, or whether a decision or a move explains it.

import { instanceRecordKey } from '../../model/records.ts';
import type { PeerRegistry } from '../peers/peer-registry.ts';
import { lookupName, namingOf } from '../plan/lookup-names.ts';
import type { SyncState } from '../plan/state.ts';

/** The original of the last copy that a service had. */
export interface LastOrigin {
  readonly site: string;
  readonly serviceId: string;
  readonly instanceId: string;
}

/** Without an `origin`, the last instance was a native one. */
export function judgeLoss(
  peers: PeerRegistry,
  origin: LastOrigin | undefined,
): 'lost' | 'explained' | 'unknown' {
  // Copies would have taken its place, as at the old registry of a move.
  if (origin === undefined) return peers.withdrawn ? 'explained' : 'lost';
  if (isExplained(peers, origin)) return 'explained';
  const peer = peers.all.get(origin.site);
  if (peer?.provesAbsence !== true) return 'unknown';
  const removal = peer.removal(instanceRecordKey(origin));
  if (removal?.deregistered === true || removal?.proof === 'absence') return 'lost';
  // Some removals do not say why. An export rule removes the service as well, and its instances count as withheld.
  const isExported = peer.service(origin.serviceId)?.record !== undefined;
  return isExported || (peer.health.withheld ?? 0) === 0 ? 'lost' : 'explained';
}

/** Whether the site is closed, or has instances that are kept out of this service here. */
export function isExplained(peers: PeerRegistry, { site, serviceId }: LastOrigin): boolean {
  const peer = peers.all.get(site);
  if (peer?.isClosed === true) return true;
  return peer?.provesAbsence === true && (peer.service(serviceId)?.instances.size ?? 0) > 0;
}

/** Returns the `lookupName` of each service with instances. In many registries, several keys are one name for consumers. */
export function providedNames({ view, driver }: SyncState): ReadonlySet<string> {
  const naming = namingOf(driver.kind);
  const names = new Set<string>();
  for (const { service, natives, copies } of view.services()) {
    if (natives.size + copies.size > 0) names.add(lookupName(service, naming));
  }
  return names;
}
