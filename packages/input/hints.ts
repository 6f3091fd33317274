/** A name counts as close to the typed word if there is at most one typo for every `charactersPerError` characters. */
const charactersPerError = 4;
const maxErrors = 3;
/** A word shorter than this gets no suggestion, because it is within a few edits of any other short word. */
const minLength = 3;
const maxSuggestions = 3;

/** Returns the names that `typed` most likely misspells. The list is empty if no name is close. */
export function closeNames(typed: string, names: readonly string[]): string[] {
  if (typed.length < minLength) return [];
  const allowed = Math.min(maxErrors, Math.max(1, Math.floor(typed.length / charactersPerError)));
  const candidates = [...new Set(names)].filter((name) => Math.abs(name.length - typed.length) <= allowed);
  const distances = candidates.map((name) => editDistance(typed.toLowerCase(), name.toLowerCase()));
  const smallest = Math.min(allowed, ...distances);
  return candidates.filter((_, index) => distances[index] === smallest).slice(0, maxSuggestions);
}

/**
 * Returns the hint for an unknown name: `did you mean rate?` if a name is close, and otherwise `choose from rate, peak`.
 * @param spell writes a suggested name in full, for example with the path of its section
 */
export function hintFor(
  typed: string,
  names: readonly string[],
  spell = (name: string): string => name,
): string {
  const close = closeNames(typed, names);
  return close.length > 0
    ? `did you mean ${close.map(spell).join(' or ')}?`
    : `choose from ${[...new Set(names)].join(', ')}`;
}

/** Returns the hint of `hintFor` as a full sentence, with a capital letter and final punctuation. */
export function hintSentenceFor(typed: string, names: readonly string[]): string {
  const hint = hintFor(typed, names);
  return hint.charAt(0).toUpperCase() + hint.slice(1) + (hint.endsWith('?') ? '' : '.');
}

/** Counts inserted, deleted, replaced and swapped characters: the optimal string alignment distance. */
function editDistance(left: string, right: string): number {
  const rows = [Array.from({ length: right.length + 1 }, (_, column) => column)];
  const at = (row: number, column: number): number => rows[row]?.[column] ?? Infinity;
  for (let row = 1; row <= left.length; row++) {
    const current = [row];
    rows.push(current);
    for (let column = 1; column <= right.length; column++) {
      const isSwapped = left[row - 1] === right[column - 2] && left[row - 2] === right[column - 1];
      const replaced = at(row - 1, column - 1) + Number(left[row - 1] !== right[column - 1]);
      const swapped = isSwapped ? at(row - 2, column - 2) + 1 : Infinity;
      current.push(Math.min(replaced, swapped, at(row - 1, column) + 1, at(row, column - 1) + 1));
    }
  }
  return at(left.length, right.length);
}
