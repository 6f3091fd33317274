/** The rules that depend on whether the databases of the shop share one PostgreSQL cluster (docs/layouts.md). */
export interface LayoutPolicy {
  /**
   * True if a failover with asynchronous replicas can lose this database's part of a transaction, while the other
   * databases keep their parts.
   */
  readonly failsOverAlone: boolean;
  /** True if all services count the same epochs, so that a new epoch of this database ends the coordinator's term. */
  readonly sharesEpochs: boolean;
  /** True if one position in the write-ahead log covers the writes of all services. */
  readonly sharesPositions: boolean;
}

const shared: LayoutPolicy = { failsOverAlone: false, sharesEpochs: true, sharesPositions: true };
const separate: LayoutPolicy = { failsOverAlone: true, sharesEpochs: false, sharesPositions: false };

/** Only the clusters of the layout `separate` have names. */
export function policyOf({ cluster }: { readonly cluster?: string | undefined }): LayoutPolicy {
  return cluster === undefined ? shared : separate;
}
