/** Time for all headers, and the longest pause within a body or in the reading of a response. */
const maxStallSeconds = 10;

/** A stop of nginx, and the end of its old workers after a reload, can take this much longer. */
const minKeepAliveSeconds = 2;

export interface ClientOptions {
  /** True if nginx knows `keepalive_min_timeout`, as it does from 1.27.4 on. */
  readonly hasKeepAliveMinimum?: boolean;
  /** Default: false, since a client could fill the disk with these lines. */
  readonly logsFailedRequests?: boolean;
}

/** For the http block: what a client's connection may cost, and how long it stays open. */
export function clientLines({ hasKeepAliveMinimum, logsFailedRequests }: ClientOptions): string[] {
  return [
    'access_log off;',
    `error_log stderr ${logsFailedRequests === true ? 'warn' : 'crit'};`,
    'tcp_nodelay on;',
    `client_header_timeout ${maxStallSeconds}s;`,
    `client_body_timeout ${maxStallSeconds}s;`,
    `send_timeout ${maxStallSeconds}s;`,
    'reset_timedout_connection on;',
    'keepalive_timeout 75s;',
    'keepalive_requests 100000;',
    ...(hasKeepAliveMinimum === true
      ? [
          '# After a reload, a connection in use stays open for one more request, whose response closes it.',
          `keepalive_min_timeout ${minKeepAliveSeconds}s;`,
        ]
      : []),
    '',
  ];
}
