import { contextNames, type ContextName } from '../config.js';

/** The databases of each context at one stage. Several databases are shards, in order. */
export type Placement = Readonly<Record<ContextName, readonly string[]>>;

/** The move of one context's data (accounts, inventory or orders) from its old databases to its new databases. */
export interface Move {
  readonly context: ContextName;
  readonly from: readonly string[];
  readonly to: readonly string[];
}

/**
 * Returns a move for each context whose databases differ between two stages.
 * @throws Error if the earlier stage already uses one of the targets
 */
export function movesBetween(from: Placement, to: Placement): Move[] {
  const moves = contextNames
    .map((context) => ({ context, from: from[context], to: to[context] }))
    .filter((move) => move.from.join() !== move.to.join());
  const used = targetsOf(moves).find((target) => Object.values(from).flat().includes(target));
  if (used !== undefined)
    throw new Error(
      `The database ${used} is in use, and cannot receive data. Give the two stages different databases.`,
    );
  return moves;
}

export function sourcesOf(moves: readonly Move[]): string[] {
  return [...new Set(moves.flatMap(({ from }) => from))];
}

export function targetsOf(moves: readonly Move[]): string[] {
  return [...new Set(moves.flatMap(({ to }) => to))];
}
