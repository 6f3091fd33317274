/** The name that a text means, whatever its letter case and its separators: `Least_Conn` is `least-conn`. */
export function findName<Name extends string>(text: string, names: readonly Name[]): Name | undefined {
  if (names.includes(text as Name)) return text as Name;
  const matches = names.filter((name) => withoutSeparators(name) === withoutSeparators(text));
  return matches.length === 1 ? matches[0] : undefined;
}

/** The usual spelling of a name for which no list is at hand: `Order_1` is `order-1`. */
export function plainName(text: string): string {
  return text
    .normalize('NFKC')
    .trim()
    .toLowerCase()
    .replace(/[_\p{Dash}]/gu, '-');
}

function withoutSeparators(text: string): string {
  return plainName(text).replace(/(?<=.)[- ]/g, '');
}
