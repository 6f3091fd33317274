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

type Cubic = readonly [start: Point, control: Point, otherControl: Point, end: Point];

const pointsOfCubic = 4;

/** Straight lines through all points, with round corners. */
export function curveThrough(all: readonly Point[], radius = 0): Curve {
  const points = all.filter((point, index) => index === 0 || distance(point, all[index - 1] ?? point) > 0.01);
  const cubics: Cubic[] = [];
  let position = points[0] ?? { x: 0, y: 0 };
  for (const [index, corner] of points.entries()) {
    const [before, after] = [points[index - 1], points[index + 1] ?? corner];
    if (before === undefined) continue;
    const cut = Math.min(radius, distance(before, corner) / 2, distance(corner, after) / 2);
    const [start, end] = [towards(corner, before, cut), towards(corner, after, cut)];
    cubics.push([position, position, start, start], [start, corner, corner, end]);
    position = end;
  }
  return newCurve(cubics);
}

const distance = (one: Point, other: Point): number => Math.hypot(one.x - other.x, one.y - other.y);

function towards(from: Point, to: Point, by: number): Point {
  const share = by === 0 ? 0 : by / distance(from, to);
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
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

function newCurve(cubics: readonly Cubic[]): Curve {
  const [first] = cubics;
  const points = first === undefined ? [] : [first[0], ...cubics.flatMap(sample)];
  let length = 0;
  const distances = points.map((point, index) => {
    const before = points[index - 1] ?? point;
    length += distance(point, before);
    return length;
  });
  const path = cubics.map(([, ...rest]) => `C${rest.map(write).join(' ')}`).join('');
  return { path: first === undefined ? '' : `M${write(first[0])}${path}`, points, distances };
}

function sample([start, control, otherControl, end]: Cubic): Point[] {
  return Array.from({ length: pointsOfCubic }, (_, index) => {
    const t = (index + 1) / pointsOfCubic;
    const u = 1 - t;
    const mix = (read: (point: Point) => number): number =>
      u ** 3 * read(start) +
      3 * u ** 2 * t * read(control) +
      3 * u * t ** 2 * read(otherControl) +
      t ** 3 * read(end);
    return { x: mix(({ x }) => x), y: mix(({ y }) => y) };
  });
}

function write({ x, y }: Point): string {
  return `${Math.round(x * 10) / 10} ${Math.round(y * 10) / 10}`;
}
