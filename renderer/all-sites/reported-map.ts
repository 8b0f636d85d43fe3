// The topology as the sites report it: a hub in the middle, and each line by what its two ends say of each other.

import { presentReport } from '../../proto/status/fleet.ts';
import type { FleetSite } from '../../proto/status/fleet-site.ts';
import { siteTones, type SiteKind } from '../../proto/status/site-kinds.ts';
import { compareNames } from '../../proto/text/compare-names.ts';
import type { LineLook } from '../topology/line-look.ts';
import type { LayoutSite } from '../topology/placement.ts';

/** Returns the site that relays for most others. Old reports count too, so that an outage moves nothing. */
export function hubOf(sites: readonly FleetSite[]): FleetSite | undefined {
  const uses = Map.groupBy(
    sites.flatMap(({ managed }) => managed?.report?.peers ?? []),
    ({ relay }) => relay,
  );
  const isDialled = ({ managed }: FleetSite) => Number(managed?.report?.dialsOut === false);
  return sites.toSorted(
    (a, b) =>
      (uses.get(b.name)?.length ?? 0) - (uses.get(a.name)?.length ?? 0) ||
      isDialled(b) - isDialled(a) ||
      Number(b.isOwn) - Number(a.isOwn) ||
      compareNames(a.name, b.name),
  )[0];
}

/** Returns the other sites by name, each with the direct site through which it reaches the hub. */
export function placesAround(hub: FleetSite, sites: readonly FleetSite[]): readonly LayoutSite[] {
  const others = sites.filter(({ name }) => name !== hub.name);
  const relays = new Map(
    others.map((site) => [site.name, (peerAt(hub, site) ?? peerAt(site, hub))?.relay ?? '']),
  );
  return [...relays]
    .map(([name, relay]) => ({ name, relay: relays.get(relay) === '' ? relay : undefined }))
    .sort((a, b) => compareNames(a.name, b.name));
}

/** The states of a peer in which its changes are known to arrive. */
const arriving: ReadonlySet<string | undefined> = new Set<SiteKind>([
  'in-sync',
  'catching-up',
  'held',
  'differs',
  'differs-there',
  'warning',
  'one-way',
  'refused-there',
  'registry-incomplete',
]);

/** Returns the line from the hub to one site, or to a group. */
export function lineBetween(hub: FleetSite, sites: readonly FleetSite[]): LineLook {
  const arrives = (from: FleetSite, to: FleetSite): boolean => {
    const seen = stateAt(to, from);
    // Only "in sync" speaks for both directions.
    return seen === undefined ? stateAt(from, to) === 'in-sync' : arriving.has(seen);
  };
  const isEverywhere = (tone: string): boolean =>
    sites.every((site) =>
      [stateAt(hub, site), stateAt(site, hub)].some(
        (state) => siteTones[state as SiteKind] === tone,
      ),
    );
  return {
    tone: (['silent', 'paused'] as const).find(isEverywhere),
    arrivesHere: sites.some((site) => arrives(site, hub)),
    arrivesThere: sites.some((site) => arrives(hub, site)),
  };
}

function peerAt({ managed }: FleetSite, { name }: FleetSite) {
  return managed?.report?.peers.find(({ site }) => site === name);
}

function stateAt(site: FleetSite, other: FleetSite): string | undefined {
  return presentReport(site.managed) && peerAt(site, other)?.state;
}
