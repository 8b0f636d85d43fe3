// The names of the site that is shown and of its manager. Neither comes from a managed site, which could claim any.

import { daemonState } from '../lib/daemon-state.svelte.ts';
import { daemonAt } from '../lib/host.ts';
import { managedSites } from '../lib/managed-sites.svelte.ts';
import { Resource } from '../lib/resource.svelte.ts';
import { target } from '../lib/target.ts';

/** The state of the page's own daemon. Only loaded while a managed site is shown. */
export const manager = new Resource(() => daemonAt(undefined).state({}));

/** The site of the page's own daemon; empty until it is known. */
export function ownSite(): string {
  return (target === undefined ? daemonState.state : manager.value)?.identity?.cluster ?? '';
}

export function shownSite(): string {
  return target?.site ?? ownSite();
}

/** With the machine, if a managed site has several. */
export function shownPlace(): string {
  const hasSeveral = (managedSites.get(shownSite())?.report?.syncers.length ?? 0) > 1;
  const node = target?.node ?? (hasSeveral ? daemonState.state?.identity?.node : undefined);
  return node === undefined ? shownSite() : `${shownSite()} / ${node}`;
}

/** Whether this window can show more than one site. */
export function isManaging(): boolean {
  return target !== undefined || managedSites.sites.length > 0;
}
