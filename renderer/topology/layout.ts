// Computes the positions of the clusters with a force simulation. The same names always give the same
// positions, so that a reload does not move anything.

import { forceCollide, forceLink, forceManyBody, forceSimulation, forceX, forceY } from 'd3-force';

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** Space that one cluster's box takes, pixels. */
export const clusterBox = { width: 176, height: 68 };
/** More clusters than this are shown as a grid (SiteGrid.svelte): their arrows would hide each other. */
export const maxRoomyCount = 10;

const rounds = 300;

/** Returns a position for every cluster, around the origin. `own` is kept at the middle. */
export function layOut(names: readonly string[], own: string): ReadonlyMap<string, Point> {
  const sorted = [...names].sort();
  if (sorted.length <= 2) return pair(sorted, own);
  // Boxes are wide and collisions are round: the forces work in a space in which a box with its
  // margin is a square, so that boxes pack as tightly below each other as beside each other.
  const square = clusterBox.width + 84;
  const flatness = square / (clusterBox.height + 56);
  const radius = (square * Math.sqrt(sorted.length)) / 2;
  const others = sorted.filter((name) => name !== own);
  const nodes = sorted.map((name) => {
    // Places the others in a circle around our cluster.
    const angle = Math.PI + (2 * Math.PI * others.indexOf(name)) / others.length;
    return name === own
      ? { name, x: 0, y: 0, fx: 0, fy: 0 }
      : { name, x: radius * Math.cos(angle), y: radius * Math.sin(angle) };
  });
  const links = nodes
    .filter(({ name }) => name !== own)
    .map(({ name }) => ({ source: own, target: name }));
  const simulation = forceSimulation(nodes)
    .force('charge', forceManyBody().strength(-300))
    .force('collide', forceCollide(square * 0.6).iterations(4))
    .force('x', forceX(0).strength(0.05))
    .force('y', forceY(0).strength(0.09))
    .stop();
  if (nodes.some(({ name }) => name === own)) {
    simulation.force(
      'link',
      forceLink<(typeof nodes)[number], { source: string; target: string }>(links)
        .id(({ name }) => name)
        .distance(square * 1.35)
        .strength(0.2),
    );
  }
  simulation.tick(rounds);
  return new Map(nodes.map(({ name, x, y }) => [name, { x, y: y / flatness }]));
}

/** One or two clusters read best side by side, ours at the left. */
function pair(names: readonly string[], own: string): ReadonlyMap<string, Point> {
  if (names.length === 1) return new Map(names.map((name) => [name, { x: 0, y: 0 }]));
  const ordered = [...names].sort((a, b) => Number(b === own) - Number(a === own));
  return new Map(ordered.map((name, index) => [name, { x: index === 0 ? -180 : 180, y: 0 }]));
}

/** Smallest visible area, so that a few boxes are not enlarged to fill the window. */
const leastFrame = { width: 420, height: 210 };

/** Returns the rectangle that holds all boxes, with a margin. */
export function frame(places: readonly Point[]): {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
} {
  const [x, width] = span(
    places.map((place) => place.x),
    clusterBox.width,
    leastFrame.width,
  );
  const [y, height] = span(
    places.map((place) => place.y),
    clusterBox.height,
    leastFrame.height,
  );
  return { x, y, width, height };
}

/** Where it begins and how long it is: all boxes with a margin, around their middle. */
function span(middles: readonly number[], size: number, least: number): readonly [number, number] {
  const margin = 20;
  const first = middles.length === 0 ? 0 : Math.min(...middles);
  const last = middles.length === 0 ? 0 : Math.max(...middles);
  const length = Math.max(least, last - first + size + 2 * margin);
  return [(first + last - length) / 2, length];
}

/** One arrow: from the border of one box to the border of the other, beside the line of its twin. */
export interface Arrow {
  readonly from: Point;
  readonly to: Point;
  readonly middle: Point;
}

/** Half the distance between the two directions of a pair, pixels. */
const aside = 9;

export function arrow(from: Point, to: Point): Arrow {
  const dx = to.x - from.x;
  const dy = to.y - from.y;
  const length = Math.hypot(dx, dy) || 1;
  const side = { x: (-dy / length) * aside, y: (dx / length) * aside };
  const start = edgePoint(from, to);
  const end = edgePoint(to, from);
  const moved = ({ x, y }: Point): Point => ({ x: x + side.x, y: y + side.y });
  const a = moved(start);
  const b = moved(end);
  return { from: a, to: b, middle: { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 } };
}

/** Where the line from the middle of a box towards `other` leaves the box. */
function edgePoint(from: Point, other: Point): Point {
  const dx = other.x - from.x;
  const dy = other.y - from.y;
  const scale = Math.min(
    dx === 0 ? Number.POSITIVE_INFINITY : (clusterBox.width / 2 + 4) / Math.abs(dx),
    dy === 0 ? Number.POSITIVE_INFINITY : (clusterBox.height / 2 + 4) / Math.abs(dy),
    0.5,
  );
  return { x: from.x + dx * scale, y: from.y + dy * scale };
}
