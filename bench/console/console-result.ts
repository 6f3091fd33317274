import type { Machine } from '../report/machine.js';

/** A measured value with its bound. */
export interface ConsoleFigure {
  readonly name: string;
  readonly unit: string;
  readonly value: number;
  readonly bound: { readonly min: number } | { readonly max: number };
}

export interface ConsoleResult {
  readonly machine: Machine;
  readonly rounds: number;
  readonly seconds: number;
  readonly heapMinutes: number;
  readonly figures: readonly ConsoleFigure[];
}

export function isWithinBound({ value, bound }: ConsoleFigure): boolean {
  return 'min' in bound ? value >= bound.min : value <= bound.max;
}
