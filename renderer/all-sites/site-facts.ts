// What the table and the map show of a site. Without a report, it is what this machine sees of it.

import { routeAt } from '../../proto/status/fleet-incidents.ts';
import type { FleetSite } from '../../proto/status/fleet.ts';
import { syncersOf, type Syncer } from '../../proto/status/site-state.ts';
import { daemonState } from '../lib/daemon-state.svelte.ts';
import { siteHref } from '../topology/site-words.ts';

function peerOf(name: string) {
  return daemonState.state?.peers?.peers.find(({ cluster }) => cluster === name);
}

function membersOf(name: string) {
  return daemonState.state?.members?.members.filter(({ cluster }) => cluster === name) ?? [];
}

/** A workstation has no page about a site that it does not manage. */
export function hrefOf(site: FleetSite): string | undefined {
  if (site.managed !== undefined) return `#/${routeAt(site)}`;
  return peerOf(site.name) && siteHref(site.name);
}

export function registryKindOf({ name, managed }: FleetSite): string {
  return managed?.report?.registryKind ?? peerOf(name)?.registryKind ?? '';
}

export function syncersAt({ name, managed }: FleetSite): readonly Syncer[] {
  if (managed?.report === undefined) return syncersOf(membersOf(name), peerOf(name)?.leader);
  const { syncers } = managed.report;
  const members = syncers.map(({ node, status }) => ({ name: node, status }));
  if (managed.connected) return syncersOf(members, syncers.find(({ leader }) => leader)?.node);
  return syncersOf(members, undefined).map((one) => ({ ...one, answers: false }));
}

export function seenOf({ name, managed }: FleetSite): 'now' | number | undefined {
  if (managed !== undefined) return managed.connected ? 'now' : managed.seenMs;
  const isAlive = membersOf(name).some(({ status }) => status === 'alive');
  return isAlive && daemonState.connection.state === 'connected'
    ? 'now'
    : peerOf(name)?.lastHeardMs;
}
