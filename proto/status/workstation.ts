// A workstation is a member of a pool without a registry. It manages sites, and is not counted as one.

import type { State } from '../gen/syncer/control/v1/control.ts';

/** The `registry.kind` of a workstation, and the registry that it announces in the pool. */
export const noRegistry = 'none';

/** Takes a configuration, a status or a state. */
export function isWorkstation(
  of: { readonly registry?: { readonly kind: string } | undefined } | undefined,
): boolean {
  return of?.registry?.kind === noRegistry;
}

/** Returns the sites that a workstation has a connection to. */
function reachedSites({ members, pool }: State): readonly string[] {
  const isAdmitted = (site: string): boolean =>
    pool?.standing !== 'closed' || (pool.expelledBy === '' && pool.sites.includes(site));
  const running = (members?.members ?? []).filter(
    ({ cluster, status, workstation }) =>
      cluster !== '' && status === 'alive' && workstation !== true,
  );
  return [...new Set(running.map(({ cluster }) => cluster))].filter(isAdmitted);
}

/** Returns whom a member is connected to after a join: sites, or workstations if the pool has no other site. */
export function connectedNames(state: State): readonly string[] {
  const { identity, members, peers, pool } = state;
  const streamed = (peers?.peers ?? []).flatMap(({ cluster, link }) =>
    link === 'connected' ? cluster : [],
  );
  const sites = isWorkstation(state) ? reachedSites(state) : streamed;
  if (sites.length > 0 || pool?.sites.some((site) => site !== identity?.cluster) === true)
    return sites;
  return (members?.members ?? []).flatMap(({ cluster, self, status, workstation }) =>
    workstation === true && !self && status === 'alive' ? cluster : [],
  );
}
