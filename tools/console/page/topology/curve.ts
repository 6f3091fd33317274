export interface Point {
  readonly x: number;
  readonly y: number;
}

/** A line from one process to another, as an SVG path and as points. */
export interface Curve {
  readonly path: string;
  readonly points: readonly Point[];
  /** Distance of each point from the start. */
  readonly distances: readonly number[];
}

/**
 * Connects the points with straight lines. Only the SVG path has rounded corners. The animated dots that represent
 * calls follow the sharp corners, since a dot is large enough to hide the difference.
 */
export function curveThrough(all: readonly Point[], radius = 0): Curve {
  const points = all.filter((point, index) => index === 0 || distance(point, all[index - 1] ?? point) > 0.01);
  let length = 0;
  const distances = points.map((point, index) => (length += distance(point, points[index - 1] ?? point)));
  const parts = points.map((corner, index) => {
    const [before, after = corner] = [points[index - 1], points[index + 1]];
    if (before === undefined) return `M${write(corner)}`;
    const cut = Math.min(radius, distance(before, corner) / 2, distance(corner, after) / 2);
    return `L${write(towards(corner, before, cut))}Q${write(corner)} ${write(towards(corner, after, cut))}`;
  });
  return { path: parts.join(''), points, distances };
}

const distance = (one: Point, other: Point): number => Math.hypot(one.x - other.x, one.y - other.y);

function towards(from: Point, to: Point, by: number): Point {
  const share = by === 0 ? 0 : by / distance(from, to);
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
}

/** Returns the SVG path of an arrowhead whose tip is the last of these points, or '' if they span no line. */
export function arrowheadAt(points: readonly Point[], length: number): string {
  const [before, tip] = points.slice(-2);
  if (before === undefined || tip === undefined) return '';
  const { x, y } = towards(tip, before, length);
  const [across, down] = [(tip.y - y) / 2, (x - tip.x) / 2];
  return `M${write(tip)}L${write({ x: x + across, y: y + down })}L${write({ x: x - across, y: y - down })}Z`;
}

/** @param share of the length, from 0 to 1 */
export function pointAt({ points, distances }: Curve, share: number): Point {
  const length = distances.at(-1) ?? 0;
  const reached = Math.min(1, Math.max(0, share)) * length;
  const index = Math.max(
    1,
    distances.findIndex((one) => one >= reached),
  );
  const [before, after] = [points[index - 1], points[index]];
  if (before === undefined || after === undefined) return before ?? { x: 0, y: 0 };
  const [from = 0, to = 0] = [distances[index - 1], distances[index]];
  const part = to === from ? 0 : (reached - from) / (to - from);
  return { x: before.x + (after.x - before.x) * part, y: before.y + (after.y - before.y) * part };
}

function write({ x, y }: Point): string {
  return `${Math.round(x * 10) / 10} ${Math.round(y * 10) / 10}`;
}
