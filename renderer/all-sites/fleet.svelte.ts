// The judged list of all sites, for every page that shows some of it.

import { fleetSites, type FleetSite } from '../../proto/status/fleet.ts';
import { daemonState } from '../lib/daemon-state.svelte.ts';
import { keeping } from '../lib/keep-equal.ts';
import { managedSites } from '../lib/managed-sites.svelte.ts';
import { target } from '../lib/target.ts';

class Fleet {
  /** Of this machine, once a page has asked for it. */
  /** Empty for somebody who manages no other site. */
  readonly sites: readonly FleetSite[] = $derived.by(
    keeping(() => {
      const { sites } = managedSites;
      // At a managed site, the state is not that of this machine.
      if (sites.length === 0 || target !== undefined) return fleetSites(sites);
      const isOutdated = daemonState.connection.state === 'lost';
      return fleetSites(sites, daemonState.state, { isOutdated });
    }),
  );

  get(name: string): FleetSite | undefined {
    return this.sites.find((site) => site.name === name);
  }
}

export const fleet = new Fleet();
