// The layout for more than 20 sites: boxes for relays and for problems, and one square for each other site.

import { fanOut, spread, type Rect } from './geometry.ts';
import {
  familiesOf,
  heightFor,
  lowBox,
  margin,
  ownBox,
  withLines,
  type Layout,
  type LayoutInput,
  type PlacedGroup,
} from './placement.ts';

/** SiteGroup.svelte draws with the same sizes. */
export const groupSizes = { head: 36, inset: 10, cell: 16, cellRow: 20, foot: 8, row: 30 } as const;
/** How many sites with a problem get a box, and how many get a row in each group. */
const maxNamed = 5;
const maxWidth = 1_230;
const gapBelow = 16;

type Group = Omit<PlacedGroup, 'line'>;

export function groupsLayout(input: LayoutInput): Layout {
  const width = Math.min(input.width, maxWidth);
  const families = familiesOf(input.sites);
  const relays = families.filter(({ behind }) => behind.length > 0);
  const direct = families.filter(({ behind }) => behind.length === 0).map(({ name }) => name);
  const unhealthyAmong = (names: readonly string[]) =>
    input.unhealthy.filter((name) => names.includes(name));
  const boxed = unhealthyAmong(direct).slice(0, maxNamed);

  // What a narrow window lacks is taken from the gaps and the groups first.
  const inset = width < 900 ? margin : 28;
  const ownWidth = 204;
  const gap = Math.min(172, Math.round(64 + (width - 760) * 0.25));
  const x = inset + ownWidth + gap;
  const boxWidth = relays.length > 0 ? Math.min(262, Math.max(220, Math.round(width * 0.23))) : 410;
  const farX = x + boxWidth + Math.round(gap * 0.45);

  let y = 24;
  const sites = boxed.map((name) => {
    const box = { x, y, width: boxWidth, height: lowBox.height };
    y += lowBox.step;
    return { name, box };
  });
  const others = direct.filter((name) => !boxed.includes(name));
  const groups: Group[] = [];
  if (others.length > 0) {
    const place = {
      x,
      y: y + (boxed.length > 0 ? 10 : 0),
      width: relays.length > 0 ? boxWidth : width - inset - x,
    };
    const group = groupOf(undefined, others, [], unhealthyAmong(others).length, place);
    groups.push(group);
    y = bottomOf(group.box) + gapBelow;
  }

  let farY = 24;
  const relayed = relays.map(({ name, behind }) => {
    const unhealthy = unhealthyAmong(behind);
    const named = unhealthy.slice(0, maxNamed);
    const place = { x: farX, y: 0, width: width - inset - farX };
    const group = groupOf(name, behind, named, unhealthy.length - named.length, place);
    // The line between a relay and its group is level.
    const middle = Math.max(y + lowBox.height / 2, farY + group.box.height / 2);
    const box = { x, y: middle - lowBox.height / 2, width: boxWidth, height: lowBox.height };
    const far = { ...group, box: { ...group.box, y: middle - group.box.height / 2 } };
    y = bottomOf(box) + gapBelow;
    farY = bottomOf(far.box) + gapBelow;
    return { name, box, far };
  });

  const used = Math.max(y, farY) + 8;
  const height = heightFor(input, used);
  const shift = Math.round((height - used) / 2);
  const lowered = <Placed extends { box: Rect }>(one: Placed): Placed => ({
    ...one,
    box: { ...one.box, y: one.box.y + shift },
  });
  const own = ownBox(input, inset, ownWidth, height);
  const near = [...sites, ...groups, ...relayed].map((one) => lowered(one).box);
  const lines = fanOut(own, near, spread(near.length, 28));
  const relayBoxes = relayed.map(({ name, box }) => lowered({ name, box }));
  return {
    kind: 'groups',
    width,
    height,
    own,
    sites: [
      ...withLines(sites.map(lowered), lines),
      ...withLines(relayBoxes, lines.slice(sites.length + groups.length)),
    ],
    groups: [
      ...withLines(groups.map(lowered), lines.slice(sites.length)),
      ...relayed.flatMap((relay) => {
        const far = lowered(relay.far);
        return withLines([far], fanOut(lowered(relay).box, [far.box], [0]));
      }),
    ],
  };
}

function groupOf(
  relay: string | undefined,
  names: readonly string[],
  named: readonly string[],
  more: number,
  place: Omit<Rect, 'height'>,
): Group {
  const { head, inset, cell, cellRow, foot, row } = groupSizes;
  const columns = Math.floor((place.width - 2 * inset - 2) / cell);
  const rows = named.length + Math.sign(more);
  const height = head + Math.ceil(names.length / columns) * cellRow + foot + rows * row + 2;
  return { relay, names, columns, named, more, box: { ...place, height } };
}

function bottomOf({ y, height }: Rect): number {
  return y + height;
}
