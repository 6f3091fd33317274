/** The error codes by which a route that writes promises that the request had no effect (docs/reference/errors.md). */
export const noEffectCodes: ReadonlySet<unknown> = new Set([
  'no-primary',
  'no-synchronous-replica',
  'too-many-orders',
  'overloaded',
  'injected-failure',
]);
