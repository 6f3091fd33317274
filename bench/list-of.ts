import { InvalidArgumentError } from 'commander';
import { findName } from '#input/names.js';

/** Reads a list of names with commas between, all of which must be known. */
export function listOf<Name extends string>(known: readonly Name[]): (text: string) => Name[] {
  return (text) =>
    text.split(',').map((part) => {
      const found = findName(part, known);
      if (found === undefined) throw new InvalidArgumentError(`Each must be one of ${known.join(', ')}.`);
      return found;
    });
}
