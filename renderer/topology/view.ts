// From the daemon's words to what is drawn: pure, so that the picture and its table twin agree.

import type { Link, Topology, TopologyCluster } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Tone } from '../components/tone.ts';

/** How a link is drawn. */
export type LinkStyle = 'measured' | 'unknown' | 'paused' | 'broken' | 'gone';

/** Returns the style of a link: measured only when a figure says so. */
export function linkStyleOf(link: Link): LinkStyle {
  switch (link.state) {
    case 'paused':
      return 'paused';
    case 'silent':
    case 'refused':
      return 'broken';
    case 'left':
      return 'gone';
    case 'connected':
      return 'measured';
    default:
      return 'unknown';
  }
}

export function toneOfStyle(look: LinkStyle): Tone {
  switch (look) {
    case 'measured':
      return 'good';
    case 'paused':
      return 'paused';
    case 'broken':
      return 'bad';
    case 'gone':
      return 'off';
    case 'unknown':
      return 'unknown';
  }
}

/** Width of an arrow, pixels: more for each tenfold of instances. */
export function widthOf(link: Link): number {
  return 1.25 + 0.6 * Math.min(4, Math.log10(1 + (link.instances ?? 0)));
}

/** A site with both of its directions; our own has none. */
export interface SiteLinks {
  readonly name: string;
  readonly self: boolean;
  readonly instances: number | undefined;
  readonly links: readonly Link[];
  /** The direction that needs attention first. */
  readonly worst: Link | undefined;
  /** Removals that wait for a decision. */
  readonly held: number;
}

const looks: readonly LinkStyle[] = ['broken', 'unknown', 'paused', 'gone', 'measured'];

/** Returns our own site, then those that need attention, then the rest by name. `held`: removals by site. */
export function worstFirst(
  { clusters, links }: Topology,
  held: ReadonlyMap<string, number>,
): readonly SiteLinks[] {
  const rank = (link: Link | undefined): number =>
    link === undefined ? looks.length : looks.indexOf(linkStyleOf(link));
  const sites = inOrder(clusters).map(({ name, self, instances }) => {
    const own = self ? [] : links.filter(({ from, to }) => from === name || to === name);
    const worst = own.toSorted((a, b) => rank(a) - rank(b))[0];
    return { name, self, instances, links: own, worst, held: held.get(name) ?? 0 };
  });
  /** What waits for a person comes after what is broken. */
  const order = ({ worst, held: waiting }: SiteLinks): number =>
    waiting > 0 ? Math.min(rank(worst), 0.5) : rank(worst);
  return sites.toSorted((a, b) => Number(b.self) - Number(a.self) || order(a) - order(b));
}

/** Returns the clusters in the order of the table twin: ours first, then by name. */
export function inOrder(clusters: readonly TopologyCluster[]): readonly TopologyCluster[] {
  return [...clusters].sort(
    (a, b) => Number(b.self) - Number(a.self) || (a.name < b.name ? -1 : 1),
  );
}
