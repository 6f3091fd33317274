import type { ServiceLink } from './architecture.js';
import type { Point } from './curve.js';
import { bottomOf, middleOf, rightOf, type Group } from './groups.js';

/** A link from left to right, or within a column from top to bottom. */
export interface GroupLink {
  readonly from: Group;
  readonly to: Group;
  readonly kind: ServiceLink['kind'];
}

interface Link extends GroupLink {
  /** Links with the same name share their vertical lines, as the branches of one trunk. */
  readonly trunk: string;
}

export interface Route extends Link {
  /** Corners of the line from one frame to the other. */
  readonly corners: readonly Point[];
}

interface Plan {
  /** The instances of each service with their surrounding frame. Lines must not run through these frames. */
  readonly groups: readonly Group[];
  readonly links: readonly Link[];
  readonly height: number;
  readonly rem: number;
}

/**
 * Describes a trunk (links that share one vertical line) in the space between two columns: the y coordinates at which
 * horizontal segments join the vertical line from the left and from the right.
 */
type Pins = Record<'left' | 'right', number[]>;

/** Sizes in rem. */
const minLaneGap = 0.3;
const portMargin = 0.45;
const portDistance = 0.6;
const widthBehindLastColumn = 1.5;
/**
 * The penalty for two lines that overlap, compared with a penalty of 1 for two lines that cross. An overlap is worse,
 * because the two lines look like a single line.
 */
const overlapCost = 10;
/**
 * A line crosses a column through a gap between two frames. When choosing the gap, its distance from the line's start
 * counts less than its distance from the line's target, so a gap near the target is preferred.
 */
const startWeight = 0.8;

/** Routes each link as horizontal and vertical segments between two services' frames, avoiding all other frames. */
export function routeLinks(wanted: readonly GroupLink[], room: Omit<Plan, 'links'>): Route[] {
  const links = wanted.map((link) => ({ ...link, trunk: nameTrunk(link, wanted) }));
  const straight = new Map(links.map((link) => [link, betweenNeighbours(link, { ...room, links })]));
  const plan = { ...room, links: links.filter((link) => straight.get(link) === undefined) };
  const levels = new Map(plan.links.map((link) => [link, levelsOf(link, plan)]));
  return links.map((link) => {
    const { from, to } = link;
    const heights = levels.get(link) ?? [];
    const tracks = heights.slice(1).map((_, step) => trackOf(link, from.column + step, levels, plan));
    const xs = [rightOf(from.frame), ...tracks, from.column === to.column ? rightOf(to.frame) : to.frame.x];
    const corners = heights.flatMap((y, index) => xs.slice(index, index + 2).map((x) => ({ x, y })));
    return { ...link, corners: straight.get(link) ?? corners };
  });
}

function nameTrunk({ from, to, kind }: GroupLink, all: readonly GroupLink[]): string {
  if (from.column === to.column) return `${kind} beside ${from.nodes[0].name}`;
  const callers = all.filter(
    (other) => other.to === to && other.kind === kind && other.from.column < to.column,
  );
  return callers.length > 1 ? `${kind} to ${to.nodes[0].name}` : `${kind} from ${from.nodes[0].name}`;
}

/**
 * Returns a straight vertical line for a monitoring link between vertical neighbours in one column, or undefined for
 * any other link. The line runs near the right edge of the frames, to stay clear of the fault list on the left.
 */
function betweenNeighbours({ from, to, kind }: Link, { groups, rem }: Plan): Point[] | undefined {
  const [top, bottom] = [bottomOf(from.frame), to.frame.y];
  const isBlocked = groups.some(({ nodes }) =>
    nodes.some(({ column, box }) => column === from.column && box.y > top && box.y < bottom),
  );
  if (kind !== 'watch' || from.column !== to.column || isBlocked) return undefined;
  return [top, bottom].map((y) => ({ x: rightOf(from.frame) - rem, y }));
}

/** Returns the y coordinates of a link's horizontal segments: at its start, in each column it crosses, and at its end. */
function levelsOf(link: Link, plan: Plan): number[] {
  const { from, to } = link;
  const levels = [portOf(from, link, plan)];
  for (let column = from.column + 1; column < to.column; column += 1) levels.push(laneOf(link, column, plan));
  return [...levels, portOf(to, link, plan)];
}

/**
 * Returns the y coordinate (the port) at which a link attaches to the frame around a service's instances. Links that
 * share a vertical line (a trunk) also share a port. To avoid crossings, the ports are sorted by the y coordinate of
 * the service that each link connects to. They are placed beside the frame's title or around its middle, so that a link
 * does not appear to belong to a single instance.
 */
function portOf(group: Group, link: Link, { links, rem }: Plan): number {
  const isOnLeft = ({ from }: Link): boolean => from.column < group.column;
  const onEdge = links.filter(
    (one) => [one.from, one.to].includes(group) && isOnLeft(one) === isOnLeft(link),
  );
  // A line within the column is nearest to it, and crosses no other one if its port is the outermost.
  const otherEnd = ({ from, to }: Link): number =>
    from.column === to.column
      ? from === group
        ? Number.MAX_VALUE
        : -1
      : middleOf((from === group ? to : from).frame);
  const trunks = trunksOf(onEdge, otherEnd);
  const distance = Math.min(portDistance * rem, group.frame.height / trunks.length);
  const centred = middleOf(group.frame) - (distance * (trunks.length - 1)) / 2;
  const atTitle = isOnLeft(link) && group.nodes[0].box.y - group.frame.y > rem;
  return (atTitle ? group.frame.y + distance : centred) + distance * trunks.indexOf(link.trunk);
}

/**
 * Returns the y coordinate at which a link crosses a column that lies between its start and its target. The link uses
 * the gap between frames that needs the shortest detour, and keeps a distance from unrelated links in that gap.
 */
function laneOf(own: Link, column: number, plan: Plan): number {
  const { trunk } = own;
  const { groups, links, height, rem } = plan;
  const frames = framesIn(column, groups);
  const gaps = [-portMargin * rem, ...frames.map(bottomOf)]
    .map((top, index) => ({ top, bottom: frames[index]?.y ?? height }))
    .filter(({ top, bottom }) => bottom - top > minLaneGap * rem);
  const passing = links.filter(({ from, to }) => from.column < column && to.column > column);
  const targetOf = (name: string): number =>
    Math.min(...passing.flatMap((link) => (link.trunk === name ? portOf(link.to, link, plan) : [])));
  const startOf = (name: string): number =>
    middleOf((passing.find((link) => link.trunk === name) ?? own).from.frame);
  const gapOf = (name: string): (typeof gaps)[number] | undefined =>
    sortBy(gaps, (gap) => distanceOf(targetOf(name), gap) + distanceOf(startOf(name), gap) * startWeight)[0];
  const sharing = trunksOf(passing, (link) => targetOf(link.trunk)).filter(
    (name) => gapOf(name) === gapOf(trunk),
  );
  const { top = 0, bottom = height } = gapOf(trunk) ?? {};
  const distance = Math.min(portMargin * rem, (bottom - top) / (sharing.length + 1));
  let y = top;
  for (const [index, name] of sharing.slice(0, sharing.indexOf(trunk) + 1).entries())
    y = Math.max(y + distance, Math.min(targetOf(name), bottom - (sharing.length - index) * distance));
  return y;
}

/**
 * Returns the x coordinate of a link's vertical segment in the space to the right of `column`. Links of the same trunk
 * share that segment. The trunks are sorted from left to right so that few lines cross.
 */
function trackOf(
  { trunk }: Link,
  column: number,
  levels: Map<Link, number[]>,
  { groups, rem }: Plan,
): number {
  const trunks = new Map<string, Pins>();
  for (const [{ from, to, trunk: name }, heights] of levels) {
    const [before, after] = from.column > column ? [] : heights.slice(column - from.column);
    if (before === undefined || after === undefined) continue;
    const pins = trunks.get(name) ?? { left: [], right: [] };
    pins.left.push(before);
    pins[from.column === to.column ? 'left' : 'right'].push(after);
    // The line from nginx branches to each instance.
    if (from.service === 'nginx') pins.right.push(...to.nodes.map(({ box }) => middleOf(box)));
    trunks.set(name, pins);
  }
  const all = [...trunks.values()];
  const order = sortBy(all, (pins) =>
    all.reduce((total, other) => total + costOf(pins, other, rem) - costOf(other, pins, rem), 0),
  );
  // Vertical segments whose y ranges do not overlap share an x position (a track). This needs fewer tracks, which
  // leaves more space between them.
  const tracks = new Map<Pins | undefined, number>();
  for (const pins of order) {
    const beside = order.filter(
      (other) => topOf(other) < endOf(pins) + rem && topOf(pins) < endOf(other) + rem,
    );
    tracks.set(pins, Math.max(...beside.map((other) => tracks.get(other) ?? 0)) + 1);
  }
  const left = Math.max(...framesIn(column, groups).map(rightOf));
  const right = Math.min(...framesIn(column + 1, groups).map(({ x }) => x));
  const width = Number.isFinite(right) ? right - left : widthBehindLastColumn * rem;
  return left + (width * (tracks.get(trunks.get(trunk)) ?? 0)) / (Math.max(...tracks.values()) + 1);
}

/** Counts the crossings and overlaps that arise if the vertical line of `first` is left of that of `second`. */
function costOf(first: Pins, second: Pins, rem: number): number {
  const crossings = (heights: readonly number[], pins: Pins): number =>
    new Set(heights.filter((y) => y > topOf(pins) && y < endOf(pins))).size;
  const overlaps = first.right.some((y) =>
    second.left.some((other) => Math.abs(y - other) < minLaneGap * rem),
  );
  return crossings(first.right, second) + crossings(second.left, first) + (overlaps ? overlapCost : 0);
}

const topOf = ({ left, right }: Pins): number => Math.min(...left, ...right);
const endOf = ({ left, right }: Pins): number => Math.max(...left, ...right);

const distanceOf = (y: number, gap: Record<'top' | 'bottom', number>): number =>
  Math.max(0, gap.top - y, y - gap.bottom);

const framesIn = (column: number, groups: readonly Group[]): Array<Group['frame']> =>
  groups.filter((group) => group.column === column).map(({ frame }) => frame);

const trunksOf = (links: readonly Link[], rankOf: (link: Link) => number): string[] => [
  ...new Set(sortBy(links, rankOf).map(({ trunk }) => trunk)),
];

const sortBy = <Item>(items: readonly Item[], rankOf: (item: Item) => number): Item[] =>
  items.toSorted((one, other) => rankOf(one) - rankOf(other));
