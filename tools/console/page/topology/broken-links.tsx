import { faults } from '../shell/live.js';
import type { Box, Placement } from './place-nodes.js';

/** A line with a cross for each link that a cut has broken. */
export function BrokenLinks({ placement, rem }: { readonly placement: Placement; readonly rem: number }) {
  const boxOf = (name: string): Box | undefined => placement.nodes.find((node) => node.name === name)?.box;
  const links = faults.value.flatMap(({ id, where, from = [] }) =>
    from.flatMap((other) => {
      const [one, far] = [boxOf(where), boxOf(other)];
      return one === undefined || far === undefined
        ? []
        : [{ key: `${id} ${other}`, ...curveOf(one, far, rem) }];
    }),
  );
  const arm = 0.3 * rem;
  return (
    <>
      {links.map(({ key, path, x, y }) => (
        <g key={key} class="broken-link">
          <path class="link" d={path} />
          <circle cx={x} cy={y} r={2.2 * arm} />
          <path d={`M${x - arm} ${y - arm}l${2 * arm} ${2 * arm}m0 ${-2 * arm}l${-2 * arm} ${2 * arm}`} />
        </g>
      ))}
    </>
  );
}

/** From side to side, with the place of the cross. Boxes of one column are joined by a bow on their left. */
function curveOf(one: Box, other: Box, rem: number): { path: string; x: number; y: number } {
  const [left, right] = one.x <= other.x ? [one, other] : [other, one];
  const [fromY, toY] = [left.y + left.height / 2, right.y + right.height / 2];
  if (left.x === right.x) {
    const bowX = left.x - 2 * rem;
    return {
      path: `M${left.x} ${fromY}C${bowX} ${fromY} ${bowX} ${toY} ${left.x} ${toY}`,
      x: left.x - 1.5 * rem,
      y: (fromY + toY) / 2,
    };
  }
  const fromX = left.x + left.width;
  // Near the end of the line, where no other column hides the cross.
  const share = Math.max(0.5, 1 - (2 * rem) / (right.x - fromX));
  return {
    path: `M${fromX} ${fromY}L${right.x} ${toY}`,
    x: fromX + share * (right.x - fromX),
    y: fromY + share * (toY - fromY),
  };
}
