import type { Box, PlacedNode } from './place-nodes.js';

/** The instances of one service, and the frame around them. */
export interface Group {
  readonly service: string;
  readonly column: number;
  readonly nodes: [PlacedNode, ...PlacedNode[]];
  /** For a single instance, its box. */
  readonly frame: Box;
}

const framePaddingRem = 0.22;

/** Groups the instances by service. The groups are sorted by column, and then from top to bottom. */
export function groupNodes(placed: readonly PlacedNode[], rem: number): Group[] {
  return splitWhere(placed, ({ service }) => service).map((nodes) => {
    const [{ service, column, titleHeight, box }] = nodes;
    const padding = nodes.length > 1 ? framePaddingRem * rem : 0;
    const [x, y] = [box.x - padding, box.y - padding - titleHeight];
    const frame = { x, y, width: box.width + 2 * padding, height: bottomOfAll(nodes) + padding - y };
    return { service, column, nodes, frame };
  });
}

/** Splits a service's instances wherever `keyOf` differs between neighbours, so that each part can have its own links. */
export function splitGroup(group: Group, keyOf: (node: PlacedNode) => string): Group[] {
  return splitWhere(group.nodes, keyOf).map((nodes) => {
    if (nodes.length === group.nodes.length) return group;
    const { y } = nodes[0].box;
    return { ...group, nodes, frame: { ...group.frame, y, height: bottomOfAll(nodes) - y } };
  });
}

/** Splits the list into sublists of consecutive nodes that have the same key. */
function splitWhere(nodes: readonly PlacedNode[], keyOf: (node: PlacedNode) => string): Group['nodes'][] {
  const runs: Group['nodes'][] = [];
  for (const node of nodes) {
    const last = runs.at(-1);
    if (last !== undefined && keyOf(last[0]) === keyOf(node)) last.push(node);
    else runs.push([node]);
  }
  return runs;
}

const bottomOfAll = (nodes: Group['nodes']): number => Math.max(...nodes.map(({ box }) => bottomOf(box)));
export const middleOf = ({ y, height }: Box): number => y + height / 2;
export const bottomOf = ({ y, height }: Box): number => y + height;
export const rightOf = ({ x, width }: Box): number => x + width;
