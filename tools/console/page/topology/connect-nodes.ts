import { visitors } from '#contract/console/live.js';
import type { ServiceLink } from './architecture.js';
import { arrowheadAt, curveThrough, pointAt, type Curve, type Point } from './curve.js';
import { groupNodes, middleOf, rightOf, splitGroup, type Group } from './groups.js';
import type { Box, PlacedNode, Placement } from './place-nodes.js';
import { routeLinks, type GroupLink, type Route } from './route-links.js';
import type { IsBroken } from './sides.js';

/** All lines between the instances of two services. They share their middle part, and look like one ribbon. */
export interface Ribbon {
  readonly services: readonly [from: string, to: string];
  readonly kind: ServiceLink['kind'];
  /** Ribbons of one trunk join, and those of different trunks only cross. */
  readonly trunk: string;
  /** The line that is drawn. */
  readonly path: string;
  /** The path of the arrowheads, which point at the service that is called. If both call each other, at both. */
  readonly arrowheads: string;
  /**
   * The position of the ribbon's label: the call rate, or the × of a broken link. Undefined if the ribbon has no label,
   * for example because there is no room between the boxes.
   */
  readonly label: Point | undefined;
  /** The ways of the calls, by the names of both instances, in the order of `services`. */
  readonly curves: ReadonlyMap<string, Curve>;
}

/** Sizes in rem. */
const cornerRadius = 0.3;
const arrowheadLength = 0.5;
const labelWidths = { call: 3.4, broken: 1.2 };
const labelHeight = 1.35;
/** Places for a label along its line, the best one first. */
const labelShares = [0.5, 0.4, 0.6, 0.3, 0.7, 0.22, 0.78];

/** These choose an instance for each request. Their lines end at the instances, and all others at the frames. */
const doors: ReadonlySet<string> = new Set([visitors, 'nginx']);

/**
 * Returns one ribbon (a bundle of lines) for each pair of linked services, regardless of the direction of the calls. If
 * a network fault affects only some instances of a service, the pair gets several ribbons.
 */
export function connectNodes(
  { nodes, height }: Pick<Placement, 'nodes' | 'height'>,
  links: readonly ServiceLink[],
  rem: number,
  isBroken: IsBroken = () => false,
): Ribbon[] {
  const taken = nodes.map(({ box }) => box);
  const radius = cornerRadius * rem;
  const groups = groupNodes(nodes, rem);
  const parts = groups.flatMap((group) =>
    splitGroup(group, ({ name }) => nodes.map((other) => isBroken(name, other.name)).join()),
  );
  return routeLinks(linkParts(parts, links, isBroken), { groups, height, rem }).map((route, index, all) => {
    const { from, to, kind, trunk, corners } = route;
    const curves = new Map(
      from.nodes.flatMap((start) =>
        to.nodes.map(
          (end) => [`${start.name} ${end.name}`, curveThrough(wayOf(start, end, route), radius)] as const,
        ),
      ),
    );
    const lines = isChoice(route) ? [...curves.values()] : [curveThrough(corners, radius)];
    // Several broken links can merge into one line before they reach the same target. Only the first link gets a ×
    // mark.
    const isJoined =
      kind === 'broken' && all.findIndex((one) => one.trunk === trunk && one.to === to) < index;
    const label =
      kind === 'watch' || isJoined
        ? undefined
        : placeLabel(lines[0], labelWidths[kind] * rem, labelHeight * rem, taken);
    const path = lines.map((line) => line.path).join('');
    const calls = (caller: Group, callee: Group): boolean =>
      kind === 'call' &&
      links.some((one) => one.kind === kind && one.from === caller.service && one.to === callee.service);
    const arrowheads = lines
      .flatMap(({ points }) => [calls(from, to) ? points : [], calls(to, from) ? points.toReversed() : []])
      .map((points) => arrowheadAt(points, arrowheadLength * rem))
      .join('');
    return { services: [from.service, to.service], kind, trunk, path, arrowheads, label, curves };
  });
}

/**
 * Returns the links to draw between the given groups of instances.
 * @param parts groups of adjacent instances of one service that are cut off from the same processes. They are sorted by
 *   column, and then from top to bottom.
 */
function linkParts(parts: readonly Group[], links: readonly ServiceLink[], isBroken: IsBroken): GroupLink[] {
  return parts.flatMap((from, index) =>
    parts.slice(index + 1).flatMap((to): GroupLink[] => {
      const pair = [from.service, to.service].sort().join();
      const link = links.find((one) => [one.from, one.to].sort().join() === pair);
      if (link === undefined) return [];
      if (isBroken(from.nodes[0].name, to.nodes[0].name)) return [{ from, to, kind: 'broken' }];
      return link.kind === 'broken' ? [] : [{ from, to, kind: link.kind }];
    }),
  );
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

/** Returns a point on the curve at which the label overlaps no box in `taken`, and adds the label's box to `taken`. */
function placeLabel(
  curve: Curve | undefined,
  width: number,
  height: number,
  taken: Box[],
): Point | undefined {
  const boxAt = ({ x, y }: Point): Box => ({ x: x - width / 2, y: y - height / 2, width, height });
  const places = curve === undefined ? [] : labelShares.map((share) => pointAt(curve, share));
  const place = places.find((one) => !taken.some((box) => intersect(box, boxAt(one))));
  if (place !== undefined) taken.push(boxAt(place));
  return place;
}

function intersect(one: Box, other: Box): boolean {
  return (
    one.x < other.x + other.width &&
    other.x < one.x + one.width &&
    one.y < other.y + other.height &&
    other.y < one.y + one.height
  );
}
