// What a layout is given, and what it returns.

import type { Line, Point, Rect } from './geometry.ts';

export interface LayoutSite {
  readonly name: string;
  /** The name of a direct site. */
  readonly relay: string | undefined;
}

export interface LayoutInput {
  /** All other sites, by name. */
  readonly sites: readonly LayoutSite[];
  /** The names of the sites with a problem, the worst first. They only matter with more than 20 sites. */
  readonly unhealthy: readonly string[];
  /** The room that there is, at least `minWidth`. */
  readonly width: number;
  /** Whether this site runs several syncers, which makes its box higher. */
  readonly hasReplicas: boolean;
  /** Low boxes also for a few sites, which leaves room for a table below. */
  readonly isCompact?: boolean;
}

export interface PlacedSite {
  readonly name: string;
  readonly box: Rect;
  readonly line: Line;
  /** The middle of the delays, where they stand on the line. */
  readonly delays?: Point;
}

/** Sites as squares in one box. */
export interface PlacedGroup {
  /** `undefined` for direct sites. */
  readonly relay: string | undefined;
  readonly box: Rect;
  readonly line: Line;
  readonly names: readonly string[];
  readonly columns: number;
  /** Sites with a problem that have a row below the squares, and how many more there are. */
  readonly named: readonly string[];
  readonly more: number;
}

export interface Layout {
  /** `pair` and `columns` have large boxes, `lists` and `groups` low ones. */
  readonly kind: 'pair' | 'columns' | 'lists' | 'groups';
  readonly width: number;
  readonly height: number;
  readonly own: Rect;
  readonly sites: readonly PlacedSite[];
  readonly groups: readonly PlacedGroup[];
  /** The place of the first other site, while there is none. */
  readonly vacancy?: Pick<PlacedSite, 'box' | 'line'>;
}

/** What a window of 900 pixels leaves, with a scroll bar. */
export const minWidth = 760;
export const margin = 16;
export const lowBox = { width: 256, height: 42, step: 49 } as const;

function ownHeight({ hasReplicas }: LayoutInput): number {
  return hasReplicas ? 228 : 186;
}

/** Returns the height of a picture whose other boxes need `used`, with their margins. */
export function heightFor(input: LayoutInput, used: number): number {
  return Math.max(used, ownHeight(input) + 2 * margin);
}

/** Returns the box of this site, halfway down a picture of this height. */
export function ownBox(input: LayoutInput, x: number, width: number, pictureHeight: number): Rect {
  const height = ownHeight(input);
  return { x, y: Math.round((pictureHeight - height) / 2), width, height };
}

/** A direct site with the sites that are followed through it. */
export interface Family {
  readonly name: string;
  readonly behind: readonly string[];
}

export function familiesOf(sites: readonly LayoutSite[]): Family[] {
  const byRelay = Map.groupBy(sites, ({ relay }) => relay);
  return (byRelay.get(undefined) ?? []).map(({ name }) => ({
    name,
    behind: (byRelay.get(name) ?? []).map((site) => site.name),
  }));
}

/** Returns the boxes with their lines, which are in the same order. */
export function withLines<Placed>(placed: readonly Placed[], lines: readonly Line[]) {
  return placed.flatMap((one, index) => {
    const line = lines[index];
    return line === undefined ? [] : [{ ...one, line }];
  });
}
