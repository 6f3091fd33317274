/** Messages to and from the reader over its IPC channel. */
export interface ReadPlan {
  readonly url: string;
  readonly connections: number;
  /** Paths, distributed over the connections, which repeat them. */
  readonly requests: readonly { readonly path: string; readonly token: string }[];
  readonly consistency: string;
  /** Runs first, and is not measured. */
  readonly warmUpMs: number;
  readonly measureMs: number;
}

export interface ReadResult {
  readonly readsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /**
   * Number of responses by status, including the warm-up; `lost` for a connection that broke before the
   * response.
   */
  readonly statuses: Readonly<Record<string, number>>;
  /** By X-Read-From. */
  readonly servers: Readonly<Record<string, number>>;
}
