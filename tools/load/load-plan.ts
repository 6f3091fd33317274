import type { RetryPolicy } from './retry-policy.js';
import type { RateShape } from './schedule/rate-shape.js';

/** Kind of request, with its share of the load. */
export interface RequestKind {
  readonly name: string;
  readonly weight: number;
  readonly method: string;
  /** One path is chosen for each request. */
  readonly paths: readonly string[];
  /**
   * By default the path is chosen at random. With `in-turn`, request N has path N, and with `by-client`, client N has
   * path N. Both begin again after the last path.
   */
  readonly pathOrder?: 'in-turn' | 'by-client' | undefined;
  /** Bodies of a POST: one is chosen for each request. Each request has its own idempotency key. */
  readonly bodies?: readonly string[];
  /** Further header lines, from `toHeaderLines()`. */
  readonly headers?: readonly string[];
  /** Expected statuses, including rejections. Any other status counts as an error. */
  readonly expected: readonly number[];
  /** A user's requests, which replace `paths` and `bodies`. One is chosen at random for each request. */
  readonly recorded?: readonly RecordedRequest[];
}

export interface RecordedRequest {
  readonly path: string;
  readonly headers?: readonly string[];
  readonly body?: string;
  /** Further expected statuses: those that the user's log has for this request. */
  readonly statuses?: readonly number[];
}

/** What has become of the lines of a user's file. It contains no text of the file. */
export interface RequestCounts {
  readonly usable: number;
  readonly sampled: number;
  readonly leftOut: Readonly<Record<'writes' | 'otherPaths' | 'unreadable' | 'servedByNginx', number>>;
  /** The names of the formats that the lines have. */
  readonly formats: readonly string[];
  /** The names of the lines' fields that the load does not use. */
  readonly unusedFields: readonly string[];
  /** The usable requests per second, if the file has times. */
  readonly rate?: number | undefined;
  /** Such as `line 7: it has no "path"`. */
  readonly firstProblem?: string | undefined;
}

/** All of 2xx, and 304 Not Modified. Redirects are not followed, so they count as errors. */
export const successfulStatuses = [...Array.from({ length: 100 }, (_, index) => 200 + index), 304];

/** True if a request with this method changes nothing (RFC 9110, section 9.2.1). */
export function isSafeMethod(method: string | undefined): boolean {
  return method === 'GET' || method === 'HEAD' || method === 'OPTIONS';
}

/** @param choice a random number from 0 to below 1 */
export function chosen<T>(all: readonly T[], choice: number): T | undefined {
  return all[Math.floor(choice * all.length)];
}

/** `random`: a Poisson process, as of visitors who do not know of each other. */
export const arrivalKinds = ['regular', 'random'] as const;
export type Arrivals = (typeof arrivalKinds)[number];

export interface OpenLoop {
  readonly kind: 'open';
  readonly shape: RateShape;
  /** Regular by default. */
  readonly arrivals?: Arrivals | undefined;
  /** The ascending times of all requests, negative in the warm-up. They replace `shape` and `arrivals`. */
  readonly timesMs?: readonly number[] | undefined;
  /**
   * Maximum of connections, which are opened as needed. Further requests wait, and their waiting time counts.
   */
  readonly connections: number;
}

/**
 * Number of clients that send the next request after each response. A slow server therefore gets fewer
 * requests.
 */
export interface ClosedLoop {
  readonly kind: 'closed';
  readonly connections: number;
  /** The clients wait if they would together send more requests per second. No limit by default. */
  readonly maxRate?: number;
}

export interface LoadPlan {
  readonly host: string;
  /** The name in the URL, for the Host header, if `host` is its address. */
  readonly hostName?: string;
  readonly port: number;
  /** Present for HTTPS. */
  readonly tls?: { readonly verifies: boolean } | undefined;
  /** Ports of further instances, if clients choose one. Each client always uses the same one. */
  readonly otherPorts?: readonly number[];
  readonly kinds: readonly RequestKind[];
  /** Present if the kinds come from a user's file. */
  readonly requestCounts?: RequestCounts;
  /** The requests in their order, which begins again at its end. By default they are drawn at random. */
  readonly sequence?: readonly { readonly kind: number; readonly choice: number }[] | undefined;
  readonly loop: OpenLoop | ClosedLoop;
  readonly durationMs: number;
  /** Duration of the warm-up, at the initial rate. It is not measured. */
  readonly warmUpMs: number;
  /** Timeout of an attempt, from its scheduled start. A later response counts as an error. */
  readonly timeoutMs: number;
  /** Undefined: each request has one attempt. */
  readonly retry?: RetryPolicy | undefined;
  /** Default: true. If false, a request on a connection that the server has just closed counts as `lost`. */
  readonly resends?: boolean;
  readonly seed: number;
  /** Number of clients. Each has its own connections and, where possible, its own loopback address. */
  readonly clients: number;
  /** All clients use one address. `runLoad()` sets this if the system or the target allows no others. */
  readonly sharesAddress?: boolean;
  /** Whether the shop's nginx follows X-Forwarded-For of the load tester; undefined if that is unknown. */
  readonly isTrustedProxy?: boolean | undefined;
  readonly hotClientShare?: number;
  /** One header line for each client, for example its token. Clients share them if there are fewer. */
  readonly clientHeaders?: readonly string[];
  /** The response header, in lower case, whose value fills `backEnds` and `servedBy`. X-Served-By by default. */
  readonly groupHeader?: string;
  readonly workers: number;
  /** Number of pods in a cluster that send the load, with one worker each. Absent: this machine sends it. */
  readonly pods?: number;
  /** Records each request, in `log` and `requests` of the result. */
  readonly keepLog?: boolean;
  /** Counts a response for the second in which it arrives, instead of the second for which its request was scheduled. */
  readonly countsOnArrival?: boolean;
}

/** Plan of one process. It sends every `workers`-th request, starting with number `worker`. */
export interface WorkerPlan extends LoadPlan {
  readonly worker: number;
  /** Prefix of the idempotency keys, different for each run. */
  readonly keyPrefix: string;
  /** Wall-clock time at which the measurement begins in all processes. */
  readonly beginsAtEpochMs: number;
  /** The parent may ask for the results early. Until then the worker survives Ctrl-C, which reaches both. */
  readonly mayFinishEarly?: boolean;
}

/** An answered request. Its times are milliseconds since the start of the measurement. */
export interface LoggedRequest {
  readonly number: number;
  /** Index of its kind in the plan. */
  readonly kind: number;
  readonly status: number;
  readonly dueMs: number;
  readonly sentMs: number;
  readonly doneMs: number;
}

/**
 * All addresses of 127/8 are loopback. The third byte differs, because ip_hash of nginx uses only the first
 * three.
 */
export function clientAddress(client: number): string {
  return `127.1.${client + 1}.1`;
}

/** The address that a client names in X-Forwarded-For, from the network for benchmarks (RFC 2544, appendix C.2.2). */
export function forwardedAddress(client: number): string {
  return `198.18.${client + 1}.1`;
}

export const maxClients = 250;

/** Host and port as a URL and the Host header write them (RFC 9110, section 7.2). */
export function authorityOf({
  host,
  hostName = host,
  port,
  tls,
}: Pick<LoadPlan, 'host' | 'hostName' | 'port' | 'tls'>): string {
  const name = hostName.includes(':') ? `[${hostName}]` : hostName;
  return port === (tls === undefined ? 80 : 443) ? name : `${name}:${port}`;
}
