// Versions before 0.4.0 would obey a limited member, so a pool must not get both.

import { isBefore040 } from '../../../proto/compatibility.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type { Roster, RosterSite } from './roster.ts';

export interface SeenSyncer {
  readonly cluster: string;
  readonly version?: string;
}

/** Throws `invite.older-sites` with the sites that run such a version, or have joined with one and are not seen. */
export function requireNoOlderSites(
  roster: Roster,
  own: string,
  seen: readonly SeenSyncer[],
): void {
  const replaced = [...roster.successions().values()].flat();
  // All sites were checked when the first limited member joined.
  const wasChecked = roster.limitedSites.length > 0;
  const mayBeOlder = ({ name, members }: RosterSite): boolean => {
    const syncers = seen.filter(({ cluster }) => cluster === name);
    if (syncers.length > 0) return syncers.some(isBefore040);
    if (wasChecked || [own, ...replaced, ...roster.workstations].includes(name)) return false;
    return members.some(({ knowsLimits }) => knowsLimits !== true);
  };
  const sites = roster.sites.filter(mayBeOlder).map(({ name }) => name);
  if (sites.length > 0) throw new SyncerError('invite.older-sites', { sites: sites.join(', ') });
}
