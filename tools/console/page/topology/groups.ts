import type { Box, PlacedNode } from './place-nodes.js';

/** The instances of one service, and the frame around them. */
export interface Group {
  readonly service: string;
  readonly column: number;
  readonly nodes: readonly PlacedNode[];
  /** For a single instance, its box. */
  readonly frame: Box;
}

const framePaddingRem = 0.22;

export function groupNodes(placed: readonly PlacedNode[], rem: number): Group[] {
  return [...new Set(placed.map(({ service }) => service))].flatMap((service) => {
    const nodes = placed.filter((node) => node.service === service);
    const [first, last] = [nodes[0], nodes.at(-1)];
    if (first === undefined || last === undefined) return [];
    const padding = first === last ? 0 : framePaddingRem * rem;
    const frame = {
      x: first.box.x - padding,
      y: first.box.y - padding,
      width: first.box.width + 2 * padding,
      height: bottomOf(last.box) - first.box.y + 2 * padding,
    };
    return [{ service, column: first.column, nodes, frame }];
  });
}

export const middleOf = ({ y, height }: Box): number => y + height / 2;
export const bottomOf = ({ y, height }: Box): number => y + height;
export const rightOf = ({ x, width }: Box): number => x + width;
