import { visitors } from '#contract/console/live.js';
import type { Size } from '../theatre/use-size.js';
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
  /** True if the box is a compact row with one line of text. The service name then appears in a title above the rows. */
  readonly isRow: boolean;
  /** Height of the title above the first box of its group; 0 if the group has no title. */
  readonly titleHeight: number;
}

export interface Placement {
  readonly nodes: readonly PlacedNode[];
  readonly width: number;
  readonly height: number;
  /** Below 1 if the shop is too large for the window. The page shrinks the whole picture by this factor. */
  readonly scale: number;
  /** The height of the diagram at its smallest scale. If the window is shorter than this, the page scrolls. */
  readonly minHeight: number;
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
/**
 * With several PostgreSQL clusters, the clusters and the services that use them are stacked in this order, so that few
 * lines cross. Services that are not listed come last.
 */
const clusterOrder = ['coordinator', 'order', 'account', 'inventory'];

/** Sizes in rem. A presentation has large text, and thus less room for each box. */
const minBoxWidth = { visitors: 4.8, process: 7.2, canary: 11 };
const rowWidth = { cluster: 11.7, other: 7.7 };
const nameWidth = { letter: 0.44, padding: 1.2 };
/** On a wide page, boxes grow to this multiple of their minimum. */
const maxBoxGrowth = 1.4;
const boxHeight = { min: 2.3, max: 2.95 };
const titleHeight = 1.05;
/** The minimum total width of the gaps between the columns, in which the connecting lines run. */
const minLinesWidth = 8;
const maxColumnGap = 13;
const groupGap = { min: 0.8, max: 2.2 };
const instanceGap = { box: 0.25, row: 0.08 };
const scales = { min: 0.7, max: 1 };

/** The instances of one service, one below the other. */
interface Stack {
  readonly nodes: readonly NamedNode[];
  readonly isRow: boolean;
  readonly title: number;
  readonly minWidth: number;
}

interface Column {
  readonly centred: readonly Stack[];
  readonly atBottom: readonly Stack[];
}

/** Places the processes and servers in columns by their role. Empty columns are left out. */
export function placeNodes(nodes: readonly NamedNode[], size: Size): Placement {
  const { rem } = size;
  const filled = arrange(nodes);
  const widths = filled.map((column) => Math.max(...allOf(column).map(({ minWidth }) => minWidth)));
  const needed = rem * Math.max(...filled.map((column) => heightOf(allOf(column), boxHeight.min)));
  const scale = clamp(
    Math.min(size.height / needed, size.width / rem / (sum(widths) + minLinesWidth)),
    scales,
  );
  const [width, height] = [size.width / scale, Math.max(size.height / scale, needed)];
  const tallest = Math.min(...filled.map((column) => boxHeightIn(allOf(column), height / rem)));
  const horizontal = divide(width / rem, widths, filled);
  const placed = filled.flatMap((column, index) => {
    const { x, width: boxWidth } = horizontal[index] ?? { x: 0, width: 0 };
    return stackColumn(column, tallest, height / rem).flatMap(([stack, top]) => {
      const { isRow, title } = stack;
      const [own, gap] = rhythmOf(stack, tallest);
      return stack.nodes.map(({ name, service }, row) => {
        const y = top + title + row * (own + gap);
        const box = { x: x * rem, y: y * rem, width: boxWidth * rem, height: own * rem };
        return { name, service, column: index, box, isRow, titleHeight: title * rem };
      });
    });
  });
  return { nodes: placed, width, height, scale, minHeight: needed * scales.min };
}

function arrange(nodes: readonly NamedNode[]): Column[] {
  const services = [...new Set(nodes.map(({ service }) => service))];
  const rankOf = (service: string): number =>
    [...clusterOrder, ''].findIndex((name) => service.includes(name));
  const byRank = (one: string, other: string): number => rankOf(one) - rankOf(other);
  const clusters = services.filter(isNamedCluster).toSorted(byRank);
  const known = [...columns.flat(), ...clusters, ...Object.keys(observers)];
  const unknown = services.filter((service) => !known.includes(service));
  // With several PostgreSQL clusters, full-size boxes would not fit. Each instance of PostgreSQL, of the store and of
  // the database failover service is then drawn as a single row of text.
  const inRows = clusters.length > 0 ? [...clusters, 'store', 'database-failover'] : [];
  const find = (wanted: readonly string[]): Stack[] =>
    wanted
      .filter((service) => services.includes(service))
      .map((service) => newStack(service, nodes, inRows.includes(service)));
  // Several clusters fill their column. From the one before it, a single line branches to all of them.
  const observerColumns = {
    ...observers,
    ...(clusters.length > 0 && { 'database-failover': databaseColumn - 1 }),
  };
  return columns
    .map((own, index) => ({
      centred: find([
        ...(clusters.length > 0 ? own.toSorted(byRank) : own),
        ...(index === publicColumn ? unknown : []),
        ...(index === databaseColumn ? clusters : []),
      ]),
      atBottom: find(
        Object.entries(observerColumns).flatMap(([service, column]) => (column === index ? service : [])),
      ),
    }))
    .filter((column) => allOf(column).length > 0);
}

function newStack(service: string, all: readonly NamedNode[], prefersRows: boolean): Stack {
  const nodes = all.filter((node) => node.service === service);
  const isRow = prefersRows && nodes.length > 1;
  const isCluster = service.endsWith('postgres') && nodes.length > 1;
  // The boxes of a PostgreSQL cluster's servers are wider, so that the message about an expired lease fits in.
  const minWidth = isCluster ? rowWidth.cluster : isRow ? rowWidth.other : Math.max(...nodes.map(minWidthOf));
  return { nodes, isRow, minWidth, title: isRow || isCluster ? titleHeight : 0 };
}

const allOf = ({ centred, atBottom }: Column): Stack[] => [...centred, ...atBottom];

/**
 * Returns the x position and the width of each column. Gaps are wider beside columns with more services, because more
 * lines run there.
 */
function divide(width: number, needed: number[], filled: readonly Column[]): Array<Pick<Box, 'x' | 'width'>> {
  const growth = clamp((0.64 * width) / sum(needed), { min: 1, max: maxBoxGrowth });
  const free = width - growth * sum(needed);
  const counts = filled.map((column) => allOf(column).length);
  const weights = counts.slice(1).map((next, index) => (counts[index] ?? 0) ** 1.3 + next / 2);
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
  const kind = name.includes('-canary-') ? 'canary' : 'process';
  return Math.max(minBoxWidth[kind], name.length * nameWidth.letter + nameWidth.padding);
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Returns the height of one instance and the gap below it. `box` is the height of a full-size box with two text lines. */
const rhythmOf = ({ isRow }: Stack, box: number): [height: number, gap: number] =>
  isRow ? [box / 2, instanceGap.row] : [box, instanceGap.box];

/** The largest boxes with which the groups of a column fit into its height. */
function boxHeightIn(stacks: readonly Stack[], height: number): number {
  const fixed = heightOf(stacks, 0);
  return clamp((height - fixed) / (heightOf(stacks, 1) - fixed), boxHeight);
}

function heightOf(stacks: readonly Stack[], box: number, gap = groupGap.min): number {
  const heights = stacks.map((stack) => {
    const [own, between] = rhythmOf(stack, box);
    return stack.title + stack.nodes.length * (own + between) - between;
  });
  return sum(heights) + Math.max(0, stacks.length - 1) * gap;
}

function stackColumn(
  { centred, atBottom }: Column,
  box: number,
  height: number,
): Array<[Stack, top: number]> {
  const all = [...centred, ...atBottom];
  const gap = clamp((height - heightOf(all, box, 0)) / (all.length - 0.5), groupGap);
  const below = atBottom.length === 0 ? 0 : heightOf(atBottom, box) + gap;
  const own = heightOf(centred, box, gap);
  const spread = (stacks: readonly Stack[], top: number): Array<[Stack, number]> =>
    stacks.map((stack, index) => [stack, top + heightOf(stacks.slice(0, index), box, 0) + index * gap]);
  return [
    ...spread(centred, Math.max(0, Math.min((height - own) / 2, height - below - own))),
    ...spread(atBottom, height - heightOf(atBottom, box, gap)),
  ];
}

function clamp(value: number, { min, max }: { readonly min: number; readonly max: number }): number {
  return Math.min(max, Math.max(min, value));
}
