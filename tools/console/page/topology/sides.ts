import { visitors, type ActiveFault, type ShopNode } from '#contract/console/live.js';

/**
 * The side of each process during partitions, as a letter. Processes with the same letter reach each other. Side A has
 * those that are in no group. nginx has no side, since it reaches all.
 */
export function findSides(
  nodes: readonly Pick<ShopNode, 'name' | 'kind'>[],
  faults: readonly ActiveFault[],
): ReadonlyMap<string, string> {
  const groups = faults.flatMap(({ group }) => (group === undefined ? [] : [group]));
  const keyOf = (name: string): string => groups.map((group) => Number(group.includes(name))).join('');
  const names = groups.length === 0 ? [] : nodes.flatMap(({ name, kind }) => (kind === 'nginx' ? [] : name));
  const keys = [...new Set(names.map(keyOf))].sort();
  return new Map(names.map((name) => [name, String.fromCodePoint(65 + keys.indexOf(keyOf(name)))]));
}

export const isCut = ({ verb }: ActiveFault): boolean => verb === 'cut';

/** Tells whether a partition or a cut has broken the link between two processes. */
export type IsBroken = (one: string, other: string) => boolean;

export function findBrokenLinks(
  sides: ReadonlyMap<string, string>,
  faults: readonly ActiveFault[],
): IsBroken {
  // A cut separates the process `where` from the processes in `from`. If `from` is absent, the cut separates that
  // process from all other processes.
  const cuts = (name: string, other: string): boolean =>
    faults.some(
      (fault) => isCut(fault) && fault.where === name && (fault.from?.includes(other) ?? other !== visitors),
    );
  return (one, other) =>
    (sides.has(one) && sides.has(other) && sides.get(one) !== sides.get(other)) ||
    (one !== other && (cuts(one, other) || cuts(other, one)));
}
