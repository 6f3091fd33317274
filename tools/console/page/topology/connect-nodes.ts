import { visitors } from '#contract/console/live.js';
import type { ServiceLink } from './architecture.js';
import { curveThrough, pointAt, type Curve, type Point } from './curve.js';
import { groupNodes, middleOf, rightOf } from './groups.js';
import type { Box, PlacedNode, Placement } from './place-nodes.js';
import { routeLinks, type Route } from './route-links.js';

/** All lines between the instances of two services. They share their middle part, and look like one ribbon. */
export interface Ribbon {
  readonly services: readonly [from: string, to: string];
  readonly kind: ServiceLink['kind'];
  /** Ribbons of one trunk join, and those of different trunks only cross. */
  readonly trunk: string;
  /** The line that is drawn. */
  readonly path: string;
  /** Place for the number of calls, away from other numbers. Undefined if there is no room between the processes. */
  readonly label: Point | undefined;
  /** The ways of the calls, by the names of both instances, in the order of `services`. */
  readonly curves: ReadonlyMap<string, Curve>;
}

/** Sizes in rem. */
const cornerRadius = 0.55;
const labelSize = { width: 3.4, height: 1.1 };
/** Places for a label along its line, the best one first. */
const labelShares = [0.5, 0.4, 0.6, 0.3, 0.7, 0.22, 0.78];

/** These choose an instance for each request. Their lines end at the instances, and all others at the frames. */
const doors: ReadonlySet<string> = new Set([visitors, 'nginx']);

/** One ribbon for each pair of linked services, whichever of them calls. */
export function connectNodes(
  { nodes, height }: Pick<Placement, 'nodes' | 'height'>,
  links: readonly ServiceLink[],
  rem: number,
): Ribbon[] {
  const taken = nodes.map(({ box }) => box);
  const radius = cornerRadius * rem;
  return routeLinks(groupNodes(nodes, rem), links, { height, rem }).map((route) => {
    const { from, to, kind, trunk, corners } = route;
    const curves = new Map(
      from.nodes.flatMap((start) =>
        to.nodes.map(
          (end) => [`${start.name} ${end.name}`, curveThrough(wayOf(start, end, route), radius)] as const,
        ),
      ),
    );
    const lines = isChoice(route) ? [...curves.values()] : [curveThrough(corners, radius)];
    const label = kind === 'call' ? findLabelPlace(lines[0], taken, rem) : undefined;
    if (label !== undefined) taken.push(labelBox(label, rem));
    const path = lines.map((line) => line.path).join('');
    return { services: [from.service, to.service], kind, trunk, path, label, curves };
  });
}

/** The line from one instance to another, and whether a call runs against its direction. */
export function findCurve(
  ribbons: readonly Ribbon[],
  from: string,
  to: string,
): { readonly curve: Curve; readonly isBackwards: boolean } | undefined {
  for (const { curves } of ribbons) {
    const forwards = curves.get(`${from} ${to}`);
    if (forwards !== undefined) return { curve: forwards, isBackwards: false };
    const backwards = curves.get(`${to} ${from}`);
    if (backwards !== undefined) return { curve: backwards, isBackwards: true };
  }
  return undefined;
}

const isChoice = ({ from, kind }: Route): boolean => kind === 'call' && doors.has(from.service);

/** A call leaves its instance, follows the frame to the route, and the other frame to its callee. */
function wayOf(start: PlacedNode, end: PlacedNode, route: Route): readonly Point[] {
  const { corners } = route;
  const [first, second, last] = [corners[0], corners[1], corners.at(-1)];
  if (first === undefined || last === undefined || first.x === second?.x) return corners;
  const [startY, endY] = [middleOf(start.box), middleOf(end.box)];
  const arrival = { x: start.column === end.column ? rightOf(end.box) : end.box.x, y: endY };
  const departure = { x: rightOf(start.box), y: startY };
  if (isChoice(route)) return [...corners.slice(0, -2), { x: corners.at(-2)?.x ?? last.x, y: endY }, arrival];
  return [departure, { x: first.x, y: startY }, ...corners, { x: last.x, y: endY }, arrival];
}

function findLabelPlace(curve: Curve | undefined, taken: readonly Box[], rem: number): Point | undefined {
  if (curve === undefined) return undefined;
  return labelShares
    .map((share) => pointAt(curve, share))
    .find((place) => !taken.some((box) => intersect(box, labelBox(place, rem))));
}

function labelBox({ x, y }: Point, rem: number): Box {
  const [width, height] = [labelSize.width * rem, labelSize.height * rem];
  return { x: x - width / 2, y: y - height / 2, width, height };
}

function intersect(one: Box, other: Box): boolean {
  return (
    one.x < other.x + other.width &&
    other.x < one.x + one.width &&
    one.y < other.y + other.height &&
    other.y < one.y + one.height
  );
}
