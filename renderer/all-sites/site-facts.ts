// What the table and the map show of a site. Without a report, it is what this machine sees of it.

import { routeAt } from '../../proto/status/actions.ts';
import { presentReport } from '../../proto/status/fleet.ts';
import type { FleetSite } from '../../proto/status/fleet-site.ts';
import { syncersOf, type Syncer } from '../../proto/status/site-state.ts';
import { daemonState } from '../lib/daemon-state.svelte.ts';
import { status } from '../lib/status.svelte.ts';
import { siteHref } from '../topology/site-words.ts';

const observed = (name: string) => status.sites.find((one) => one.name === name);

/** A workstation has no page about a site that it does not manage. */
export function hrefOf(site: FleetSite): string | undefined {
  if (site.managed !== undefined) return `#/${routeAt(site)}`;
  return observed(site.name) && siteHref(site.name);
}

export function registryKindOf({ name, managed }: FleetSite): string {
  return managed?.report?.registryKind ?? observed(name)?.peer?.registryKind ?? '';
}

export function syncersAt({ name, managed, seen }: FleetSite): readonly Syncer[] {
  const reported = presentReport(managed)?.syncers;
  const members =
    reported?.map((one) => ({ ...one, name: one.node })) ??
    daemonState.state?.members?.members.filter(({ cluster }) => cluster === name);
  const listed = syncersOf(members ?? [], reported?.find(({ leader }) => leader)?.node);
  const syncers = reported ? listed : (observed(name)?.syncers ?? listed);
  return syncers.map((one) => ({ ...one, answers: one.answers && seen === 'now' }));
}
