/** The rules that depend on whether the databases of the shop share one PostgreSQL cluster (docs/how-it-works/layouts.md). */
export interface LayoutPolicy {
  /**
   * True if a failover with asynchronous replicas can lose this database's part of a transaction, while the other
   * databases keep their parts.
   */
  readonly failsOverAlone: boolean;
  /**
   * True if all databases fail over together, and so have the same epoch (a number that grows with each failover). A
   * service that sees a new epoch of its own database then knows that the coordinator's term has ended.
   */
  readonly sharesEpochs: boolean;
  /** True if one position in the write-ahead log covers the writes of all services. */
  readonly sharesPositions: boolean;
}

const shared: LayoutPolicy = { failsOverAlone: false, sharesEpochs: true, sharesPositions: true };
const separate: LayoutPolicy = { failsOverAlone: true, sharesEpochs: false, sharesPositions: false };

/** Returns the policy for a database. Only the layout `separate` gives its clusters names, so no name means `shared`. */
export function policyOf({ cluster }: { readonly cluster?: string | undefined }): LayoutPolicy {
  return cluster === undefined ? shared : separate;
}
