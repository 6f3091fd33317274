import { visitors } from '#contract/console/live.js';
import { isNamedCluster } from './architecture.js';

export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface PlacedNode {
  readonly name: string;
  readonly service: string;
  readonly column: number;
  readonly box: Box;
}

export interface Placement {
  readonly nodes: readonly PlacedNode[];
  readonly height: number;
  /** Height that all nodes need at their smallest size. */
  readonly minHeight: number;
}

interface Size {
  readonly width: number;
  readonly height: number;
  /** Size of the page's text in pixels. */
  readonly rem: number;
}

type NamedNode = Pick<PlacedNode, 'name' | 'service'>;

/** From the visitors to the data. Services of a column stand one below the other. */
const columns: ReadonlyArray<readonly string[]> = [
  [visitors],
  ['nginx'],
  ['monolith', 'order', 'inventory', 'account', 'search'],
  ['coordinator', 'redis', 'store'],
  ['postgres'],
];
/** Services that only observe others stand at the bottom of the column with these others. */
const observers: Readonly<Record<string, number>> = { 'control-plane': 1, 'database-failover': 4 };
/** Also for services that a later version adds. */
const publicColumn = 2;
const databaseColumn = 4;
/** The clusters stand in the order of their services, so that few lines cross. Those of added services follow. */
const clusterOrder = ['coordinator', 'order', 'inventory', 'account'];

/** Sizes in rem. A presentation has large text, and thus less room for each box. */
const minBoxWidth = { visitors: 4.8, process: 7.2 };
const nameWidth = { letter: 0.44, padding: 1.2 };
/** On a wide page, boxes grow to this multiple of their minimum. */
const maxBoxGrowth = 1.4;
const boxHeight = { min: 2.3, max: 2.95 };
const maxColumnGap = 13;
const groupGap = { min: 0.8, max: 2.2 };
const instanceGap = 0.25;

interface Column {
  /** Groups of instances of one service. */
  readonly centred: readonly (readonly NamedNode[])[];
  readonly atBottom: readonly (readonly NamedNode[])[];
}

/** Places the processes and servers in columns by their role. Empty columns are left out. */
export function placeNodes(nodes: readonly NamedNode[], { width, height, rem }: Size): Placement {
  const filled = arrange(nodes);
  const minHeight = rem * Math.max(...filled.map((column) => heightOf(allOf(column), boxHeight.min)));
  const room = Math.max(height, minHeight) / rem;
  const tallest = Math.min(...filled.map((column) => boxHeightIn(allOf(column), room)));
  const horizontal = divide(width / rem, filled);
  const placed = filled.flatMap((column, index) => {
    const { x, width: boxWidth } = horizontal[index] ?? { x: 0, width: 0 };
    return stackColumn(column, tallest, room).map(({ node, y }) => ({
      name: node.name,
      service: node.service,
      column: index,
      box: { x: x * rem, y: y * rem, width: boxWidth * rem, height: tallest * rem },
    }));
  });
  return { nodes: placed, height: room * rem, minHeight };
}

function arrange(nodes: readonly NamedNode[]): Column[] {
  const groups = new Map<string, NamedNode[]>();
  for (const node of nodes) groups.set(node.service, [...(groups.get(node.service) ?? []), node]);
  const rankOf = (cluster: string): number =>
    [...clusterOrder, ''].findIndex((name) => cluster.includes(name));
  const clusters = [...groups.keys()]
    .filter(isNamedCluster)
    .toSorted((one, other) => rankOf(one) - rankOf(other));
  const known = [...columns.flat(), ...clusters, ...Object.keys(observers)];
  const unknown = [...groups.keys()].filter((service) => !known.includes(service));
  const find = (services: readonly string[]): NamedNode[][] =>
    services.flatMap((service) => {
      const group = groups.get(service);
      return group === undefined ? [] : [group];
    });
  // Several clusters fill their column. From the one before it, a single line branches to all of them.
  const observerColumns = {
    ...observers,
    ...(clusters.length > 0 && { 'database-failover': databaseColumn - 1 }),
  };
  return columns
    .map((services, index) => ({
      centred: find([
        ...services,
        ...(index === publicColumn ? unknown : []),
        ...(index === databaseColumn ? clusters : []),
      ]),
      atBottom: find(
        Object.entries(observerColumns).flatMap(([service, column]) => (column === index ? service : [])),
      ),
    }))
    .filter((column) => allOf(column).length > 0);
}

const allOf = ({ centred, atBottom }: Column): Column['centred'] => [...centred, ...atBottom];

/** Place and width of each column. The more services a column has, the more room their lines get behind it. */
function divide(width: number, filled: readonly Column[]): Array<Pick<Box, 'x' | 'width'>> {
  const needed = filled.map((column) => Math.max(...allOf(column).flat().map(minWidthOf)));
  const growth = clamp((0.64 * width) / sum(needed), { min: 1, max: maxBoxGrowth });
  const free = width - growth * sum(needed);
  const weights = filled.slice(0, -1).map((column) => allOf(column).length ** 1.3 + 1);
  const gaps = weights.map((weight) => Math.min(maxColumnGap, (free * weight) / sum(weights)));
  let x = Math.max(0, (free - sum(gaps)) / 2);
  return needed.map((minWidth, index) => {
    const place = { x, width: minWidth * growth };
    x += place.width + (gaps[index] ?? 0);
    return place;
  });
}

function minWidthOf({ name }: NamedNode): number {
  if (name === visitors) return minBoxWidth.visitors;
  return Math.max(minBoxWidth.process, name.length * nameWidth.letter + nameWidth.padding);
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** The largest boxes with which the groups of a column fit into its height. */
function boxHeightIn(groups: Column['centred'], height: number): number {
  const gaps = heightOf(groups, 0);
  return clamp((height - gaps) / groups.flat().length, boxHeight);
}

function heightOf(groups: Column['centred'], box: number, gap = groupGap.min): number {
  const boxes = groups.flat().length;
  if (boxes === 0) return 0;
  return boxes * box + (boxes - groups.length) * instanceGap + (groups.length - 1) * gap;
}

function stackColumn(
  { centred, atBottom }: Column,
  box: number,
  height: number,
): Array<{ readonly node: NamedNode; readonly y: number }> {
  const below = atBottom.length === 0 ? 0 : heightOf(atBottom, box) + groupGap.min;
  const free = height - below - heightOf(centred, box, 0);
  const gap = clamp(free / (centred.length + 1), groupGap);
  const own = heightOf(centred, box, gap);
  const top = Math.max(0, Math.min((height - own) / 2, height - below - own));
  return [
    ...stack(centred, { top, box, gap }),
    ...stack(atBottom, { top: height - heightOf(atBottom, box), box, gap: groupGap.min }),
  ];
}

function stack(
  groups: Column['centred'],
  { top, box, gap }: { readonly top: number; readonly box: number; readonly gap: number },
): Array<{ readonly node: NamedNode; readonly y: number }> {
  let y = top;
  return groups.flatMap((group) => {
    const placed = group.map((node, index) => ({ node, y: y + index * (box + instanceGap) }));
    y += group.length * (box + instanceGap) - instanceGap + gap;
    return placed;
  });
}

function clamp(value: number, { min, max }: { readonly min: number; readonly max: number }): number {
  return Math.min(max, Math.max(min, value));
}
