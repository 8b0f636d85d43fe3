// The places of the topology: a pure function of names, relays and the width. README.md has the rules.

import { fanOut, middleOf, spread, type Rect } from './geometry.ts';
import { groupsLayout } from './group-layout.ts';
import {
  familiesOf,
  heightFor,
  lowBox,
  margin,
  ownBox,
  withLines,
  type Family,
  type Layout,
  type LayoutInput,
  type PlacedSite,
} from './placement.ts';

/** With more sites, most of them are squares. */
const maxBoxes = 20;
/** In a wider window, the picture is centred. */
const maxWidth = 1_012;
const largeBox = { minWidth: 222, width: 252, height: 88, step: 116 } as const;
const perColumn = 3;
/** The level end of a line that carries delays, and the least room for such a line. */
const delaysLength = 78;
const minGap = 118;
const maxGap = 240;
/** Of a site behind a relay, in a list. */
const indent = 30;

export function computeLayout(given: LayoutInput): Layout {
  if (given.sites.length > maxBoxes) return groupsLayout(given);
  const input = { ...given, width: Math.min(given.width, maxWidth) };
  if (input.sites.length < 2) return pairLayout(input);
  const families = familiesOf(input.sites);
  const columns = input.isCompact === true ? undefined : columnsLayout(input, families);
  return columns ?? listsLayout(input, families);
}

function pairLayout({ sites: [site], width }: LayoutInput): Layout {
  const [size, gap, height] = [{ width: 264, height: 88 }, 150, 88 + 4 * margin];
  const y = (height - size.height) / 2;
  const own = { ...size, x: Math.round((width - gap) / 2) - size.width, y };
  const box = { ...size, x: own.x + size.width + gap, y };
  const start = { x: own.x + size.width, y: height / 2 };
  // The curve is straight. Its middle, where a sign may stand, is left of the delays.
  const line = { start, end: { ...start, x: box.x }, curve: [start.x + 10, start.x + 38] } as const;
  const frame = { kind: 'pair', width, height, own, groups: [] } as const;
  if (site === undefined) return { ...frame, sites: [], vacancy: { box, line } };
  const delays = { x: start.x + gap / 2, y: start.y };
  return { ...frame, sites: [{ name: site.name, box, line, delays }] };
}

/** Returns the layout with large boxes, or `undefined` if the sites do not fit into it. */
function columnsLayout(input: LayoutInput, families: readonly Family[]): Layout | undefined {
  const { width } = input;
  const relayed = input.sites.length - families.length;
  const isCentred = families.length > perColumn;
  const fits = isCentred ? relayed === 0 && families.length <= 2 * perColumn : relayed <= perColumn;
  const columns = isCentred || relayed > 0 ? 2 : 1;
  const ownWidth = 204;
  const room = Math.floor((width - 56 - ownWidth) / columns) - minGap;
  const boxWidth = Math.min(largeBox.width, room);
  const boxesWidth = ownWidth + columns * boxWidth;
  const gap = Math.min(maxGap, Math.floor((width - 56 - boxesWidth) / columns));
  if (!fits || boxWidth < largeBox.minWidth) return undefined;

  const left = Math.round((width - boxesWidth - columns * gap) / 2);
  const step = boxWidth + gap;
  const rows = Math.max(relayed, Math.ceil(families.length / (isCentred ? 2 : 1)));
  const height = heightFor(input, columnHeight(rows) + 3 * margin);
  const column = (names: readonly string[], x: number): Unconnected[] =>
    names.map((name, row) => {
      const y = (height - columnHeight(names.length)) / 2 + row * largeBox.step;
      return { name, box: { x, y, width: boxWidth, height: largeBox.height } };
    });
  const own = ownBox(input, isCentred ? left + step : left, ownWidth, height);
  const right = own.x + ownWidth + gap;
  const frame = { kind: 'columns', width, height, own, groups: [] } as const;
  if (isCentred) {
    const names = families.map(({ name }) => name);
    const half = Math.ceil(names.length / 2);
    const sides = [column(names.slice(0, half), left), column(names.slice(half), right)];
    return { ...frame, sites: sides.flatMap((side) => connect(own, side)) };
  }
  const ordered = relaysInMiddle(families);
  const direct = column(
    ordered.map(({ name }) => name),
    right,
  );
  const far = column(
    ordered.flatMap(({ behind }) => behind),
    right + step,
  );
  const sites = connect(own, direct).flatMap((site, index) => {
    const behind = far.filter(({ name }) => ordered[index]?.behind.includes(name));
    return [site, ...connect(site.box, behind, 33)];
  });
  return { ...frame, sites };
}

function relaysInMiddle(families: readonly Family[]): Family[] {
  const others = families.filter(({ behind }) => behind.length === 0);
  const relays = families.filter(({ behind }) => behind.length > 0);
  return others.toSpliced(Math.ceil(others.length / 2), 0, ...relays);
}

type Unconnected = Pick<PlacedSite, 'name' | 'box'>;

function columnHeight(rows: number): number {
  return largeBox.height + (rows - 1) * largeBox.step;
}

function connect(from: Rect, sites: readonly Unconnected[], portStep = 58): PlacedSite[] {
  const boxes = sites.map(({ box }) => box);
  const lines = fanOut(from, boxes, spread(sites.length, portStep), delaysLength);
  return withLines(sites, lines).map((site) => {
    const { start, end } = site.line;
    const x = end.x - Math.sign(end.x - start.x) * (delaysLength / 2 + 7);
    return { ...site, delays: { x, y: end.y } };
  });
}

/** This site in the centre, and the others down its left and then down its right. */
function listsLayout(input: LayoutInput, families: readonly Family[]): Layout {
  const { width } = input;
  const sides = halves(families);
  const rows = Math.max(...sides.map(rowsOf));
  const height = heightFor(input, 2 * margin + lowBox.height + (rows - 1) * lowBox.step);
  const ownWidth = 196;
  const own = ownBox(input, Math.round((width - ownWidth) / 2), ownWidth, height);
  const inset = width < 900 ? margin : 24;
  const boxWidth = Math.min(lowBox.width, own.x - inset - 48);

  const sites = sides.flatMap((side, index) => {
    const isLeft = index === 0;
    const x = isLeft ? inset : width - inset - boxWidth;
    let y = Math.round((height - lowBox.height - (rowsOf(side) - 1) * lowBox.step) / 2);
    const heads = side.map(({ name, behind }) => {
      const box = { x, y, width: boxWidth, height: lowBox.height };
      y += (1 + behind.length) * lowBox.step;
      return { name, box };
    });
    const boxes = heads.map(({ box }) => box);
    const offsets = boxes.map((box) => ((middleOf(box) - middleOf(own)) * 22) / lowBox.step);
    return withLines(heads, fanOut(own, boxes, offsets)).flatMap((head, at) => [
      head,
      ...(side[at]?.behind ?? []).map((name, row) => below(head.box, name, row, isLeft)),
    ]);
  });
  return { kind: 'lists', width, height, own, sites, groups: [] };
}

/** Places a site below its relay, indented on the side that faces this site. */
function below(relay: Rect, name: string, row: number, isLeft: boolean): PlacedSite {
  const y = relay.y + (row + 1) * lowBox.step;
  const box = { ...relay, x: isLeft ? relay.x : relay.x + indent, y, width: relay.width - indent };
  const end = { x: isLeft ? box.x + box.width : box.x, y: middleOf(box) };
  const start = { x: end.x + (isLeft ? 17 : -17), y: relay.y + relay.height };
  return { name, box, line: { start, end } };
}

function rowsOf(families: readonly Family[]): number {
  return families.reduce((sum, { behind }) => sum + 1 + behind.length, 0);
}

/** Cuts the list where the longer part is shortest. A relay keeps its sites. */
function halves(families: readonly Family[]): readonly (readonly Family[])[] {
  const cuts = families.map((_, at) => [families.slice(0, at + 1), families.slice(at + 1)]);
  const longer = (sides: readonly Family[][]): number => Math.max(...sides.map(rowsOf));
  return cuts.reduce((best, cut) => (longer(cut) <= longer(best) ? cut : best));
}
