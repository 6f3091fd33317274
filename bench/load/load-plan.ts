/** Messages to and from the load generator over its IPC channel. */
export interface LoadPlan {
  readonly port: number;
  readonly clients: number;
  /** Runs first, and is not measured. */
  readonly warmUpMs: number;
  readonly measureMs: number;
  /** Prefix of the idempotency keys, different for every run. */
  readonly keyPrefix: string;
  /** One token for each client, which is a customer with its own account. */
  readonly tokens: readonly string[];
  /** Bodies of orders; each request uses a random one. */
  readonly bodies: readonly string[];
}

export interface LoadResult {
  readonly measuredMs: number;
  /** Responses with status 201 during the measurement. */
  readonly placed: number;
  readonly p50Us: number;
  readonly p99Us: number;
  /**
   * Number of responses by status, including the warm-up; `lost` for a connection that broke before the
   * response.
   */
  readonly statuses: Readonly<Record<string, number>>;
  /** CPU time of the load generator during the measurement, as a share of one core. */
  readonly cpuShare: number;
}
