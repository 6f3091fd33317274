import { join } from 'node:path';
import { ForkedProcess } from '#hosts/forked-process.js';

/** A closed loop: each client has one connection, and sends its next request after the response. */
export interface LoadPlan {
  readonly port: number;
  readonly clients: number;
  /** Duration of the measurement. A short warm-up comes first. */
  readonly seconds: number;
  /** The clients are distributed over these customers. A client sends every request to its customer's URL `path`. */
  readonly customers: readonly { readonly token: string; readonly path: string }[];
  readonly headers?: Readonly<Record<string, string>>;
  /** If given, each request is a POST with a random one of these bodies and a new idempotency key. Otherwise it is a GET. */
  readonly bodies?: readonly string[];
}

export interface LoadResult {
  /** The rate and the latencies count only successful responses: status 201 for a POST, or 200 for a GET. */
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /**
   * Number of responses by HTTP status, including the warm-up. The key `lost` counts the requests whose connection
   * broke before the response.
   */
  readonly statuses: Readonly<Record<string, number>>;
  /** Number of successful GET requests by their header X-Read-From. */
  readonly servers: Readonly<Record<string, number>>;
  /** CPU time of the load generator during the measurement, as a share of one core. */
  readonly cpuShare: number;
}

/** Runs the load in a separate process, so that the CPU time of the load generator can be measured. */
export function generateLoad(plan: LoadPlan): Promise<LoadResult> {
  const program = join(import.meta.dirname, 'main.js');
  const generator = new ForkedProcess('The load generator', program, [], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  return generator.ask(plan);
}
