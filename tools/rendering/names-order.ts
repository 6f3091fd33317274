interface Violation {
  readonly gids?: readonly string[] | undefined;
  readonly actual: string;
}

/** True if an invariant's result names this order. The invariant of an added service has no `gids`, but may quote it. */
export const namesOrder = ({ gids = [], actual }: Violation, id: string): boolean =>
  gids.includes(id) || actual.includes(id);
