/**
 * `limit_conn` counts a request until its client has read the response, so clients that do not read can take all its
 * places. A request that `limit_conn` rejects therefore tries a reserve: an upstream whose `max_conns` counts a request
 * only until the instance has responded. No client can hold such a place.
 */
import type { FrontDoorStrategy } from '#protocols/balancing/strategy.js';
import { frontDoorProblems } from './problems.js';
import { upstreamLines, type UpstreamServer } from './upstream.js';

export interface Reserve {
  /** Of its upstream and its location. It cannot collide with a service, whose name has no underscore. */
  readonly name: string;
  readonly placesPerInstance: number;
  readonly ignoresClientAbort: boolean;
}

/** For the http block. */
export const reserveMapLines = [
  '# A full reserve is a 502 to nginx. The request has had no effect if no attempt has sent a byte of it.',
  'map $upstream_bytes_sent $after_reserve {',
  '  volatile;',
  '  "~[1-9]" /_problem/502;',
  '  default /_problem/503;',
  '}',
  '',
];

/** For the server block. They replace the plain `error_page` of status 503. */
export const reserveErrorPageLines = ['set $reserve /_problem/503;', 'error_page 503 = $reserve;'];

/** Returns the line with which a location sends the requests of `counter` to this reserve. */
export function useReserveLine(counter: string, name: string): string {
  // Neither the documentation nor a pipelined request may use it.
  return `if (${counter} ~ "^(read|order)\\.") { set $reserve @${name}; }`;
}

export function reserveUpstreamLines(
  { name, placesPerInstance }: Reserve,
  servers: readonly UpstreamServer[],
  strategy: FrontDoorStrategy,
): string[] {
  return upstreamLines(name, servers, {
    strategy,
    keepAlive: placesPerInstance * servers.length,
    passiveChecks: false,
    maxConnections: placesPerInstance,
  });
}

/** @param proxied the lines that pass a request to the reserve's upstream */
export function reserveLocation(
  { name, ignoresClientAbort }: Reserve,
  proxied: readonly string[],
): [head: string, lines: string[]] {
  return [
    `location @${name}`,
    [
      ...proxied,
      ...(ignoresClientAbort ? ['proxy_ignore_client_abort on;'] : []),
      // A rejection must be cheap.
      'error_log stderr crit;',
      // A location with an error page inherits none.
      'error_page 502 = $after_reserve;',
      ...frontDoorProblems
        .filter(({ from }) => from === 500 || from === 504)
        .map(({ from, status }) => `error_page ${from} =${status} /_problem/${from};`),
    ],
  ];
}
