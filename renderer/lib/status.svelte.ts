// The status of the site that is shown, and the list of all sites, for every page.

import { fleetSites } from '../../proto/status/fleet.ts';
import type { FleetSite } from '../../proto/status/fleet-site.ts';
import { statusOf, type Status } from '../../proto/status/status.ts';
import { manager } from '../manage/names.ts';
import { daemonState } from './daemon-state.svelte.ts';
import { keeping } from './keep-equal.ts';
import { managedSites } from './managed-sites.svelte.ts';
import { target } from './target.ts';

class Fleet {
  /** As the page's own daemon sees them, also while a managed site is shown. */
  readonly all: readonly FleetSite[] = $derived.by(
    keeping(() =>
      target === undefined
        ? fleetSites(managedSites.sites, daemonState.state, daemonState.connection.state === 'lost')
        : fleetSites(managedSites.sites, manager.value, manager.error !== undefined),
    ),
  );
  /** Empty for somebody who manages no other site. */
  readonly sites = $derived(managedSites.sites.length === 0 ? [] : this.all);

  get(name: string): FleetSite | undefined {
    return this.all.find((site) => site.name === name);
  }
}

export const fleet = new Fleet();

class ShownStatus {
  /** `undefined` until the daemon has answered once. */
  readonly current: Status | undefined = $derived.by(
    keeping(() => {
      const { state, connection } = daemonState;
      return state && statusOf(state, fleet.all, connection.state !== 'connected');
    }),
  );
  readonly sites = $derived(this.current?.sites ?? []);
  readonly incidents = $derived(this.current?.incidents ?? []);
}

export const status = new ShownStatus();
