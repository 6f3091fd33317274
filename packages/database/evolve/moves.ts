import { contextNames, type ContextName } from '../config.js';

/** The databases of each context at one stage. Several databases are shards, in order. */
export type Placement = Readonly<Record<ContextName, readonly string[]>>;

/** The data of a context changes its databases. */
export interface Move {
  readonly context: ContextName;
  readonly from: readonly string[];
  readonly to: readonly string[];
}

/** @throws Error if a target is in use before the move */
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
