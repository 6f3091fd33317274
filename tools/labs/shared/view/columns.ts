/**
 * Groups the process names into one column per role. The role is the prefix of a name such as `acceptor-1`. The commit
 * simulation has no such prefixes: its columns are the customer, the coordinator, and all remaining services.
 */
export function columnsOf(names: readonly string[]): string[][] {
  const roles = names.map((name, index) => /^(\w+)-/.exec(name)?.[1] ?? Math.min(index, 2));
  return [...new Set(roles)].map((role) => names.filter((_, index) => roles[index] === role));
}
