// Boxes, and the lines between them. Every layout is made of these.

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Rect extends Point {
  readonly width: number;
  readonly height: number;
}

/** From the border of this site or of a relay to the border of a box. */
export interface Line {
  readonly start: Point;
  readonly end: Point;
  /** Where its S-curve begins and ends. Without one, it goes down from `start` and turns towards `end`. */
  readonly curve?: readonly [fromX: number, toX: number];
}

/** The length of an arrowhead. */
const headLength = 7;
/** Every line is level for this length at both ends, so that its arrowheads are. */
const levelLength = 10;
/** Ports keep this distance from the corners of their box. */
const cornerLength = 14;
const turnRadius = 8;

export function middleOf({ y, height }: Rect): number {
  return y + height / 2;
}

/**
 * Returns the lines from one side of a box to the boxes of one column, from top to bottom. `offsets` are the wanted
 * distances of the ports from the middle of the side, and shrink to fit. All lines curve over the same stretch and keep
 * their order at both ends, so none crosses another. `labelLength` stays level before each box.
 */
export function fanOut(
  from: Rect,
  boxes: readonly Rect[],
  offsets: readonly number[],
  labelLength = levelLength,
): Line[] {
  const scale = Math.min(
    1,
    (from.height / 2 - cornerLength) / Math.max(1, ...offsets.map(Math.abs)),
  );
  return boxes.map((box, index) => {
    const sign = Math.sign(box.x - from.x);
    const start = {
      x: sign > 0 ? from.x + from.width : from.x,
      y: middleOf(from) + (offsets[index] ?? 0) * scale,
    };
    const end = { x: sign > 0 ? box.x : box.x + box.width, y: middleOf(box) };
    return { start, end, curve: [start.x + sign * levelLength, end.x - sign * labelLength] };
  });
}

/** Returns `count` offsets around zero, `step` apart. */
export function spread(count: number, step: number): number[] {
  return Array.from({ length: count }, (_, index) => (index - (count - 1) / 2) * step);
}

/** Returns the SVG path of a line. It stops inside an arrowhead, whose tip would be blunt otherwise. */
export function pathOf(
  { start, end, curve }: Line,
  hasStartHead = false,
  hasEndHead = false,
): string {
  const sign = Math.sign(end.x - start.x);
  const inset = sign * (headLength - 1);
  const last = `H${end.x - (hasEndHead ? inset : 0)}`;
  if (curve === undefined) {
    const turn = `Q${start.x} ${end.y} ${start.x + sign * turnRadius} ${end.y}`;
    return `M${start.x} ${start.y}V${end.y - turnRadius}${turn}${last}`;
  }
  const [fromX, toX] = curve;
  const x = (fromX + toX) / 2;
  const first = `M${start.x + (hasStartHead ? inset : 0)} ${start.y}H${fromX}`;
  return `${first}C${x} ${start.y} ${x} ${end.y} ${toX} ${end.y}${last}`;
}

/** Returns the SVG path of a level arrowhead at `tip`, on a line that comes from `from`. */
export function headOf(tip: Point, from: Point): string {
  const length = Math.sign(from.x - tip.x) * headLength;
  return `M${tip.x} ${tip.y}l${length} ${-headLength / 2}v${headLength}z`;
}

/** Returns where the sign of a line stands: halfway along its curve, or on a steep one where its neighbours are further away. */
export function signPlaceOf({ start, end, curve }: Line): Point | undefined {
  if (curve === undefined) return undefined;
  const [width, height] = [curve[1] - curve[0], end.y - start.y];
  // Two points of the curve in `pathOf`, as shares of its width and height.
  const [across, down] = Math.abs(height) > Math.abs(width) ? [0.752, 0.896] : [0.5, 0.5];
  return { x: curve[0] + across * width, y: start.y + down * height };
}
