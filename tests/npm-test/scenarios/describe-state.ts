/** Formats a state on one line, shorter than JSON. */
export function describeState(state: unknown): string {
  return `state ${JSON.stringify(state)
    .replaceAll(/"(\w+)":/g, '$1: ')
    .replaceAll(',', ', ')
    .replaceAll('"', '')}`;
}
