// Decides which links a member needs: whom to dial, and what to close.

import type { Endpoint } from '../transport/types.ts';
import type { MemberLink, Network } from './network.ts';
import type { WantedTarget } from './link-dialer.ts';

export interface DialContext {
  /** The sites of the pool. All members list them in nearly the same order, the founder first, and so meet at one relay. */
  readonly sites: readonly string[];
  /** The only sites to dial, if any. */
  readonly pinned: readonly string[];
  /** Where members that can be dialled were last seen. */
  readonly stored: readonly Endpoint[];
  /** The members that are alive, have links and can be dialled. */
  readonly alive: readonly Endpoint[];
}

/** Returns the members without a route, the one to dial first at the top. */
export function chooseTargets(
  { self, links, routes }: Pick<Network, 'self' | 'links' | 'routes'>,
  { sites, pinned, stored, alive }: DialContext,
): readonly WantedTarget[] {
  const routed = [...routes.best.values()].flatMap(({ member, link }) =>
    link.isOpen ? member : [],
  );
  const routedSites = new Set([self, ...routed].map(({ site }) => site));
  const routedMembers = new Set([self, ...routed].map(({ site, rpc }) => `${site} ${rpc}`));
  const dialled = links.filter(({ direction }) => direction === 'out');
  // A replica that reaches no other site may get out through another replica.
  const order = pinned.length > 0 ? pinned : [...sites.filter((s) => s !== self.site), self.site];
  const missing = [
    ...stored.filter(({ site }) => !routedSites.has(site)),
    ...alive.filter(({ site, address }) => !routedMembers.has(`${site} ${address}`)),
  ]
    // The address of an expelled site may be the only one that we know, and belong to a member now.
    .filter(({ site }) =>
      sites.includes(site) ? order.includes(site) : self.dialsOut && routedSites.size === 1,
    )
    .filter(({ address }) => !dialled.some((link) => link.address === address))
    .sort((a, b) => order.indexOf(a.site) - order.indexOf(b.site));
  const suspended = dialled.filter(({ isOpen }) => !isOpen);
  return [
    ...suspended.map(({ peer: { site }, address }) => ({ site, address, resumes: true })),
    ...missing.map(({ site, address }) => ({ site, address, resumes: false })),
  ];
}

/** Whether to link with a site that has answered at the address of another one. */
export function isWorthLinking(
  { self, routes }: Pick<Network, 'self' | 'routes'>,
  pinned: readonly string[],
  site: string,
): boolean {
  const hasRoute = [...routes.best.values()].some(
    ({ member, link }) => member.site === site && link.isOpen,
  );
  return site !== self.site && !hasRoute && (pinned.length === 0 || pinned.includes(site));
}

/** Returns a link that a member that dials out can do without. Each costs it a few megabytes a day. */
export function findSpareLink({
  self,
  links,
  routes,
}: Pick<Network, 'self' | 'links' | 'routes'>): MemberLink | undefined {
  if (!self.dialsOut) return undefined;
  const dialled = links.filter(({ direction, isInUse }) => direction === 'out' && isInUse);
  const kept = dialled.find(({ peer, isOpen }) => isOpen && peer.relays && peer.site !== self.site);
  if (kept === undefined) return undefined;
  return dialled.findLast((link) => link !== kept && (!link.isOpen || routes.isRedundant(link)));
}
