// Where the rows, groups and columns of the matrix are, which of them are in view, and how keys move between cells.

import type { HealthCount } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
import type { Range } from '../components/table/row-pages.svelte.ts';

export const rowHeight = 33;
export const groupHeight = 26;
export const headHeight = 48;
/** Service, found here, homes. */
export const fixedColumns = 3;

const [minNameWidth, foundWidth, homesWidth] = [168, 138, 58];
const namedHomesWidth = 124;
/** Sites only get more than their minimum once names have this much. */
const goodNameWidth = 260;
const [minSiteWidth, maxSiteWidth] = [108, 168];

type GroupName = 'attention' | 'kept' | 'empty' | 'well' | 'left-out';

export interface Group {
  readonly name: GroupName;
  readonly count: number;
  /** The index of its first row. */
  readonly first: number;
}

/** Joins all kinds of problems into one group. `healths` are in the order of the rows. */
export function groupsOf(healths: readonly Pick<HealthCount, 'health' | 'count'>[]): Group[] {
  const nameOf = ({ health }: Pick<HealthCount, 'health'>): GroupName =>
    health === 'kept' || health === 'empty' || health === 'well' || health === 'left-out'
      ? health
      : 'attention';
  let end = 0;
  return Array.from(Map.groupBy(healths, nameOf), ([name, parts]) => {
    const first = end;
    for (const { count } of parts) end += count;
    return { name, first, count: end - first };
  });
}

/** Returns how many group headings come before a row. */
export function headingsBefore(index: number, groups: readonly Group[]): number {
  return groups.filter(({ first }) => first <= index).length;
}

export function rowTop(index: number, groups: readonly Group[]): number {
  return index * rowHeight + headingsBefore(index, groups) * groupHeight;
}

/** Returns the rows in view, and a few more, so that scrolling shows no gap. These also make up for the headings. */
export function rowsInView(scrollTop: number, height: number, total: number): Range {
  const end = Math.min(total, Math.ceil((scrollTop + height) / rowHeight) + 4);
  return { from: Math.min(end, Math.max(0, Math.floor(scrollTop / rowHeight) - 8)), end };
}

export interface Widths {
  readonly name: number;
  readonly site: number;
  /** The column of a home may be out of sight, so each row names it. */
  readonly namesHomes: boolean;
  readonly total: number;
  /** For `grid-template-columns`. */
  readonly template: string;
}

/** Sites share the width up to a limit, and names get the rest. If sites have to scroll anyway, names get more. */
export function widthsOf(width: number, sites: number): Widths {
  const free = width - foundWidth - homesWidth;
  const share = Math.floor((free - goodNameWidth) / sites);
  const site = Math.max(minSiteWidth, Math.min(maxSiteWidth, share));
  const rest = free - site * sites;
  const namesHomes = rest < minNameWidth;
  const homes = namesHomes ? namedHomesWidth : homesWidth;
  const name = namesHomes ? Math.min(goodNameWidth, Math.floor(width * 0.3)) : rest;
  return {
    name,
    site,
    namesHomes,
    total: name + foundWidth + homes + site * sites,
    template: `${name}px ${foundWidth}px ${homes}px repeat(${sites}, ${site}px)`,
  };
}

/** Returns the sites in view, and one more on each side. */
export function sitesInView(left: number, width: number, widths: Widths, sites: number): Range {
  const start = left - foundWidth - (widths.namesHomes ? namedHomesWidth : homesWidth);
  const end = Math.min(sites, Math.ceil((start + width - widths.name) / widths.site) + 1);
  return { from: Math.max(0, Math.floor(start / widths.site) - 1), end };
}

/** Returns the indexes of a range, and that of the focus, which must stay in the document. */
export function indexesOf({ from, end }: Range, focused: number): readonly number[] {
  const indexes = Array.from({ length: Math.max(0, end - from) }, (_, at) => from + at);
  if (focused < 0 || indexes.includes(focused)) return indexes;
  return focused < from ? [focused, ...indexes] : [...indexes, focused];
}

/** Row -1 is the head. */
export interface Position {
  readonly row: number;
  readonly column: number;
}

/** Returns the cell that a key leads to, as in the grid pattern of WAI-ARIA. `undefined` for other keys. */
export function moved(
  { row, column }: Position,
  { key, ctrlKey }: Pick<KeyboardEvent, 'key' | 'ctrlKey'>,
  last: Position,
): Position | undefined {
  const pageRows = 15;
  const targets: Readonly<Record<string, Position>> = {
    ArrowUp: { row: row - 1, column },
    ArrowDown: { row: row + 1, column },
    ArrowLeft: { row, column: column - 1 },
    ArrowRight: { row, column: column + 1 },
    PageUp: { row: Math.max(0, row - pageRows), column },
    PageDown: { row: row + pageRows, column },
    Home: { row: ctrlKey ? 0 : row, column: 0 },
    End: { row: ctrlKey ? last.row : row, column: last.column },
  };
  const target = targets[key];
  return target && within(target, last);
}

export function within({ row, column }: Position, last: Position): Position {
  return {
    row: Math.max(-1, Math.min(row, last.row)),
    column: Math.max(0, Math.min(column, last.column)),
  };
}
