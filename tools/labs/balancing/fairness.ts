/**
 * Jain's index of fairness: 1 for equal shares, 1/n if one has everything (Jain, Chiu, Hawe, "A Quantitative Measure of
 * Fairness and Discrimination", DEC-TR-301, 1984).
 *
 * @param amounts each share in proportion to the expected one
 */
export function jainsIndex(amounts: readonly number[]): number {
  const sum = amounts.reduce((all, amount) => all + amount, 0);
  const squares = amounts.reduce((all, amount) => all + amount * amount, 0);
  return squares === 0 ? 1 : (sum * sum) / (amounts.length * squares);
}

/** For each client, the back end with the most responses. */
export function homesOf(
  clients: Readonly<Record<string, Readonly<Record<string, number>>>>,
): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(clients).map(([client, counts]) => {
      const [home = ''] = Object.entries(counts).sort(([, left], [, right]) => right - left)[0] ?? [];
      return [client, home];
    }),
  );
}

/** The share of clients whose usual back end has changed. */
export function movedShare(before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>): number {
  const clients = [...before.keys()].filter((client) => after.has(client));
  const moved = clients.filter((client) => before.get(client) !== after.get(client));
  return clients.length === 0 ? 0 : moved.length / clients.length;
}
