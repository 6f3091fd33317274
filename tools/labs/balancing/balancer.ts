import type { UpstreamServer } from '#nginx/upstream.js';

/** Distributes the load to the back ends: nginx, or a client that selects the back end. */
export interface Balancer {
  readonly port: number;
  /** Sets the back ends; resolves when the change is in force. */
  update(servers: readonly UpstreamServer[]): Promise<void>;
  /** Requests that were sent to a second back end since the start. */
  retries(): Promise<number>;
  close(): Promise<void>;
}
