import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { pathOf, type Line, type Point, type Rect } from './geometry.ts';
import { computeLayout } from './layout.ts';
import { minWidth, type Layout, type LayoutInput } from './placement.ts';

const nameOf = (index: number): string => `site-${String(index).padStart(3, '0')}`;

/** Pools of a size in this range, with up to three relays and any sites with a problem. */
function pools(min: number, max: number): fc.Arbitrary<LayoutInput> {
  return fc.integer({ min, max }).chain((count) => {
    const names = Array.from({ length: count }, (_, index) => nameOf(index));
    return fc
      .record({
        relays: fc.subarray(names, { maxLength: Math.min(3, count) }),
        choices: fc.array(fc.nat(3), { minLength: count, maxLength: count }),
        unhealthy: fc.shuffledSubarray(names),
        width: fc.integer({ min: minWidth, max: 1_700 }),
        hasReplicas: fc.boolean(),
      })
      .map(({ relays, choices, ...rest }) => ({
        ...rest,
        sites: names.map((name, index) => ({
          name,
          relay: relays.includes(name) ? undefined : relays[choices[index]!],
        })),
      }));
  });
}

interface Drawn {
  readonly box: Rect;
  readonly line: Line;
  /** The box at which the line must begin. */
  readonly from: Rect;
  readonly points: readonly Point[];
  readonly segments: readonly (readonly [Point, Point])[];
}

function drawnOf(input: LayoutInput, layout: Layout): Drawn[] {
  const boxOf = (relay: string | undefined): Rect =>
    relay === undefined ? layout.own : layout.sites.find(({ name }) => name === relay)!.box;
  const relayOf = (site: string) => input.sites.find(({ name }) => name === site)!.relay;
  return [
    ...layout.sites.map((site) => ({ ...site, from: boxOf(relayOf(site.name)) })),
    ...layout.groups.map((group) => ({ ...group, from: boxOf(group.relay) })),
    ...(layout.vacancy === undefined ? [] : [{ ...layout.vacancy, from: layout.own }]),
  ].map((one) => {
    const points = pointsOf(pathOf(one.line));
    return { ...one, points, segments: segmentsOf(points) };
  });
}

/** Follows the path as a browser would draw it. */
function pointsOf(path: string): Point[] {
  const points: Point[] = [];
  for (const [, command, text] of path.matchAll(/([A-Z])([^A-Z]+)/g)) {
    const numbers = text!.split(' ').map(Number);
    const last = points.at(-1)!;
    if (command === 'H') points.push({ ...last, x: numbers[0]! });
    else if (command === 'V') points.push({ ...last, y: numbers[0]! });
    else {
      const given = numbers.flatMap((x, at) => (at % 2 === 0 ? [{ x, y: numbers[at + 1]! }] : []));
      if (command === 'M') points.push(...given);
      else for (let step = 1; step <= 12; step++) points.push(bezier([last, ...given], step / 12));
    }
  }
  return points;
}

function bezier(controls: readonly Point[], share: number): Point {
  if (controls.length === 1) return controls[0]!;
  const between = controls.slice(1).map((to, at) => {
    const from = controls[at]!;
    return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
  });
  return bezier(between, share);
}

const segmentsOf = (points: readonly Point[]) =>
  points.slice(1).map((to, at) => [points[at]!, to] as const);

/** Whether the inside of one rectangle meets the other, which may be flat. */
function overlap(a: Rect, b: Rect): boolean {
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
}

function boundsOf([a, b]: readonly [Point, Point]): Rect {
  const [x, y] = [Math.min(a.x, b.x), Math.min(a.y, b.y)];
  return { x, y, width: Math.abs(a.x - b.x), height: Math.abs(a.y - b.y) };
}

function cross([a, b]: readonly [Point, Point], [c, d]: readonly [Point, Point]): boolean {
  const side = (p: Point, q: Point, r: Point): number =>
    (q.x - p.x) * (r.y - p.y) - (q.y - p.y) * (r.x - p.x);
  return side(a, b, c) * side(a, b, d) < 0 && side(c, d, a) * side(c, d, b) < 0;
}

function isOnBorder({ x, y }: Point, box: Rect): boolean {
  const [right, bottom] = [box.x + box.width, box.y + box.height];
  const isOnSide = (x === box.x || x === right) && y > box.y && y < bottom;
  return isOnSide || (y === bottom && x > box.x && x < right);
}

const pairsOf = <T>(all: readonly T[]) =>
  all.flatMap((a, at) => all.slice(at + 1).map((b) => [a, b] as const));

/** Returns the rules that a layout breaks. */
function faultsOf(input: LayoutInput, layout: Layout): string[] {
  const drawn = drawnOf(input, layout);
  const boxes = [layout.own, ...drawn.map(({ box }) => box)];
  const shown = [
    ...layout.sites.map(({ name }) => name),
    ...layout.groups.flatMap(({ names }) => names),
  ];
  // The sites below one relay in a list share the part of their lines that goes down.
  const apart = pairsOf(drawn).filter(
    ([a, b]) => a.from !== b.from || (a.line.curve ?? b.line.curve) !== undefined,
  );
  const broken = {
    'every site is shown once':
      shown.toSorted().join() !== input.sites.map(({ name }) => name).join(),
    'it fits the width': layout.width > input.width,
    'boxes are inside the picture': boxes.some(
      ({ x, y, width, height }) =>
        x < 0 || y < 0 || x + width > layout.width || y + height > layout.height,
    ),
    'boxes are wide enough to read': boxes.some(({ width }) => width < 180),
    'boxes do not overlap': pairsOf(boxes).some(([a, b]) => overlap(a, b)),
    'lines end on their boxes': drawn.some(
      ({ points, from, box }) => !isOnBorder(points[0]!, from) || !isOnBorder(points.at(-1)!, box),
    ),
    'no line passes behind a box': drawn.some(({ segments }) =>
      segments.some((segment) => boxes.some((box) => overlap(box, boundsOf(segment)))),
    ),
    'lines do not cross': apart.some(([a, b]) =>
      a.segments.some((one) => b.segments.some((other) => cross(one, other))),
    ),
    'each line has its own port': apart.some(
      ([{ line: a }, { line: b }]) => Math.hypot(a.start.x - b.start.x, a.start.y - b.start.y) < 7,
    ),
  };
  return Object.entries(broken).flatMap(([rule, isBroken]) => (isBroken ? [rule] : []));
}

const runs = { seed: 55, numRuns: 100 };

function pool(direct: number, relayed = 0, width = 1_012): LayoutInput {
  const sites = Array.from({ length: direct + relayed }, (_, index) => ({
    name: nameOf(index),
    relay: index < direct ? undefined : nameOf(0),
  }));
  return { sites, unhealthy: [], width, hasReplicas: true };
}

describe('the layout of the topology', () => {
  it.each([
    [0, 1],
    [2, 6],
    [7, 20],
    [21, 200],
  ])('keeps its rules with %i to %i other sites', (min, max) => {
    const property = fc.property(pools(min, max), (input) => {
      expect(faultsOf(input, computeLayout(input))).toEqual([]);
    });
    fc.assert(property, runs);
  });

  it('would be caught with swapped ports, or a box on a line', () => {
    const input = pool(2);
    const layout = computeLayout(input);
    const [a, b] = [layout.sites[0]!, layout.sites[1]!];
    const swapped = [
      { ...a, line: { ...a.line, start: b.line.start } },
      { ...b, line: { ...b.line, start: a.line.start } },
    ];
    expect(faultsOf(input, { ...layout, sites: swapped })).toEqual(['lines do not cross']);
    const moved = [a, { ...b, box: { ...a.box, x: a.box.x - 100 } }];
    expect(faultsOf(input, { ...layout, sites: moved })).toEqual([
      'boxes do not overlap',
      'lines end on their boxes',
      'no line passes behind a box',
    ]);
  });

  it('moves nothing when a state changes, up to 20 sites', () => {
    const property = fc.property(pools(0, 20), (input) => {
      expect(computeLayout(input)).toEqual(computeLayout({ ...input, unhealthy: [] }));
    });
    fc.assert(property, runs);
  });

  it.each([
    [1, 0, 1_012, 'pair'],
    [3, 3, 1_012, 'columns'],
    [6, 0, 1_012, 'columns'],
    [3, 0, minWidth, 'columns'],
    [3, 2, minWidth, 'lists'],
    [4, 1, 1_012, 'lists'],
    [1, 4, 1_012, 'lists'],
    [20, 0, 1_012, 'lists'],
    [21, 0, 1_012, 'groups'],
  ])('shows %i direct and %i relayed sites in %i pixels as %s', (direct, relayed, width, kind) => {
    expect(computeLayout(pool(direct, relayed, width)).kind).toBe(kind);
  });

  it('puts a relay into the middle of its column', () => {
    const { sites } = computeLayout(pool(3, 2));
    const direct = sites.filter(({ box }) => box.x === sites[0]!.box.x);
    expect(direct.map(({ name }) => name)).toEqual([1, 0, 2].map(nameOf));
  });

  it('is as high as its boxes', () => {
    expect([1, 2, 3, 14, 15].map((count) => computeLayout(pool(count)).height)).toEqual([
      152, 260, 368, 368, 417,
    ]);
  });

  it('gives boxes to the five worst direct sites of a large pool, and counts the rest', () => {
    const unhealthy = Array.from({ length: 17 }, (_, index) => nameOf(30 - index));
    const { sites, groups } = computeLayout({ ...pool(40), unhealthy });
    expect(sites.map(({ name }) => name)).toEqual(unhealthy.slice(0, 5));
    expect(groups).toMatchObject([{ more: 12, names: { length: 35 } }]);
  });
});
