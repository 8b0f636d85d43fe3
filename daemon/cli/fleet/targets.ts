// Which sites `--at` means.

import type { Fleet } from '../../../proto/actions/fleet.ts';
import type { Target } from '../../../proto/control/transport.ts';
import { wrongArgument } from '../../../proto/errors.ts';
import type { ManagedSite, ManagedSites } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonHandlers } from '../../../proto/ipc/contract.ts';
import type { Session } from '../session.ts';

/** Reads `lab-1,lab-2`, `hub/node-2` and `all`. An unset variable in a script must not mean this machine. */
export function parseTargets(values: readonly string[]): readonly Target[] | 'all' {
  const text = values.join(',');
  const words = [...new Set(text.split(/[,，]/).map((word) => word.trim()))];
  if (words.join() === 'all') return 'all';
  return words.map((word) => {
    // With a slash at its end, any name is a site: `all/`, `eu/lab/`.
    const [, site = word, node = ''] = /^(.*)\/(.*)$/.exec(word) ?? [];
    if (site === '' || word === 'all') {
      throw wrongArgument('--at', text, 'SITE | SITE,SITE | SITE/NODE | all');
    }
    return node === '' ? { site } : { site, node };
  });
}

export function targetName({ site, node }: Target): string {
  return node === undefined ? site : `${site}/${node}`;
}

export async function fetchManagedSites(session: Session): Promise<readonly ManagedSite[]> {
  return (await fetchManagement(session)).sites;
}

export async function fetchManagement(session: Session): Promise<Omit<ManagedSites, 'nowMs'>> {
  const client = await session.connect();
  for await (const first of client.stream('watchManagedSites', {}, session.io.interrupt))
    return first;
  return { sites: [] };
}

/** Returns a function that gives the daemon of a session as actions use it. Loaded here, because commands that read need no schemas. */
export async function loadDaemonOf(): Promise<(session: Session) => DaemonHandlers> {
  const { contractHandlers } = await import('../../../proto/control/contract-handlers.ts');
  return ({ link, version }) => contractHandlers(link, version);
}

/** All sites as this machine reaches them, whichever one `--at` names. */
export async function fleetOf(session: Session): Promise<Fleet> {
  const daemonOf = await loadDaemonOf();
  return {
    daemonAt: (target) => daemonOf(session.at(target)),
    managed: () => fetchManagedSites(session.at(undefined)),
  };
}

/** Returns the site at which a session runs its command. A managed site is not asked for its name. */
export async function siteOf(session: Session): Promise<string> {
  if (session.target !== undefined) return session.target.site;
  const client = await session.connect();
  return (await client.call('getState', {})).identity?.cluster ?? '';
}
