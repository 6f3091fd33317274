import type { ServiceLink } from './architecture.js';
import type { Point } from './curve.js';
import { bottomOf, middleOf, rightOf, type Group } from './groups.js';

/** A link from left to right, or within a column from top to bottom. */
interface Link {
  readonly from: Group;
  readonly to: Group;
  readonly kind: ServiceLink['kind'];
  /** Links with the same name share their vertical lines, as the branches of one trunk. */
  readonly trunk: string;
}

export interface Route extends Link {
  /** Corners of the line from one frame to the other. */
  readonly corners: readonly Point[];
}

interface Plan {
  readonly groups: readonly Group[];
  readonly links: readonly Link[];
  readonly height: number;
  readonly rem: number;
}

/** Sizes in rem. */
const clearance = 0.18;
const portMargin = 0.45;
const portDistance = 0.6;

/** Leads one line of horizontal and vertical parts between each pair of services, around all others. */
export function routeLinks(
  groups: readonly Group[],
  wanted: readonly ServiceLink[],
  { height, rem }: Pick<Plan, 'height' | 'rem'>,
): Route[] {
  const links = orient(groups, wanted);
  const straight = new Map(links.map((link) => [link, betweenNeighbours(link, groups)]));
  const plan = { groups, links: links.filter((link) => straight.get(link) === undefined), height, rem };
  return links.map((link) => ({ ...link, corners: straight.get(link) ?? cornersOf(link, plan) }));
}

function orient(groups: readonly Group[], wanted: readonly ServiceLink[]): Link[] {
  const pairs = new Map<string, Omit<Link, 'trunk'>>();
  for (const link of wanted) {
    const [from, to] = groups
      .filter(({ service }) => service === link.from || service === link.to)
      .toSorted((one, other) => one.column - other.column || one.frame.y - other.frame.y);
    if (from === undefined || to === undefined) continue;
    const key = `${from.service} ${to.service}`;
    if (!pairs.has(key)) pairs.set(key, { from, to, kind: link.kind });
  }
  const all = [...pairs.values()];
  return all.map(({ from, to, kind }) => {
    if (from.column === to.column) return { from, to, kind, trunk: `beside ${from.service}` };
    const callers = all.filter(
      (other) => other.to === to && other.kind === kind && other.from.column < to.column,
    );
    return {
      from,
      to,
      kind,
      trunk: callers.length > 1 ? `${kind} to ${to.service}` : `${kind} from ${from.service}`,
    };
  });
}

/** A service that watches the one above it needs no way around. */
function betweenNeighbours({ from, to, kind }: Link, groups: readonly Group[]): Point[] | undefined {
  const isBetween = ({ column, frame }: Group): boolean =>
    column === from.column && frame.y > from.frame.y && frame.y < to.frame.y;
  if (kind !== 'watch' || from.column !== to.column || groups.some(isBetween)) return undefined;
  const x = from.frame.x + from.frame.width / 2;
  return [bottomOf(from.frame), to.frame.y].map((y) => ({ x, y }));
}

function cornersOf(link: Link, plan: Plan): Point[] {
  const { from, to } = link;
  let y = portOf(from, link, plan);
  const corners = [{ x: rightOf(from.frame), y }];
  const turn = (column: number, nextY: number): void => {
    const x = trackOf(link, column, plan);
    corners.push({ x, y }, { x, y: nextY });
    y = nextY;
  };
  if (from.column === to.column) {
    turn(from.column, portOf(to, link, plan));
    return [...corners, { x: rightOf(to.frame), y }];
  }
  for (let column = from.column + 1; column < to.column; column += 1)
    turn(column - 1, laneOf(link, column, plan));
  turn(to.column - 1, entryOf(link, y, plan));
  return [...corners, { x: to.frame.x, y }];
}

/** Height at which a link enters the left edge of its end: without a further turn if it can, otherwise in the middle. */
function entryOf(link: Link, y: number, plan: Plan): number {
  const { frame, column } = link.to;
  const branches = plan.links.filter(({ trunk }) => trunk === link.trunk);
  const hasLane = branches.some(({ from }) => from.column < column - 1);
  const straight = hasLane ? laneOf(link, column - 1, plan) : branches.length === 1 ? y : -Infinity;
  const margin = portMargin * plan.rem;
  return straight >= frame.y + margin && straight <= bottomOf(frame) - margin ? straight : middleOf(frame);
}

/** Height at which a link leaves the right edge of a group. Each trunk has its own, in the order of their other ends. */
function portOf(group: Group, { trunk }: Link, { links, rem }: Plan): number {
  // A line within the column is nearest to it, and crosses no other one if its port is the outermost.
  const otherEnd = ({ from, to }: Link): number =>
    from.column === to.column ? (from === group ? Number.MAX_VALUE : -1) : middleOf(to.frame);
  const trunks = trunksOf(
    links
      .filter(({ from, to }) => from === group || (to === group && from.column === to.column))
      .toSorted((one, other) => otherEnd(one) - otherEnd(other)),
  );
  // Near the middle, they do not seem to belong to one instance.
  const distance = Math.min(portDistance * rem, group.frame.height / (trunks.length + 1));
  return middleOf(group.frame) + distance * (trunks.indexOf(trunk) - (trunks.length - 1) / 2);
}

/** Place of a trunk in the space behind a column. Nearest are those that return to it, then those that go farthest. */
function trackOf({ trunk }: Link, column: number, { groups, links, rem }: Plan): number {
  const framesIn = (index: number): Array<Group['frame']> =>
    groups.filter((group) => group.column === index).map(({ frame }) => frame);
  const left = Math.max(...framesIn(column).map(rightOf));
  const right = Math.min(...framesIn(column + 1).map(({ x }) => x));
  const rank = ({ to }: Link): number => (to.column === column ? groups.length : to.column);
  const trunks = trunksOf(
    links
      .filter(({ from, to }) => from.column === column || (from.column < column && to.column > column))
      .toSorted((one, other) => rank(other) - rank(one) || other.to.frame.y - one.to.frame.y),
  );
  const width = Number.isFinite(right) ? right - left : rem;
  return left + (width * (trunks.indexOf(trunk) + 1)) / (trunks.length + 1);
}

/** Height at which a trunk passes a column: in the gap that is nearest to its end. */
function laneOf({ to }: Link, column: number, { groups, height, rem }: Plan): number {
  const frames = groups
    .filter((group) => group.column === column)
    .map(({ frame }) => frame)
    .toSorted((one, other) => one.y - other.y);
  const wanted = middleOf(to.frame);
  const lanes = [0, ...frames.map(bottomOf)].flatMap((top, index) => {
    const bottom = frames[index]?.y ?? height;
    if (bottom - top < 2 * clearance * rem) return [];
    const margin = Math.min(portMargin * rem, (bottom - top) / 2);
    return [Math.max(top + margin, Math.min(bottom - margin, wanted))];
  });
  return lanes.toSorted((one, other) => Math.abs(one - wanted) - Math.abs(other - wanted))[0] ?? wanted;
}

const trunksOf = (links: readonly Link[]): string[] => [...new Set(links.map(({ trunk }) => trunk))];
