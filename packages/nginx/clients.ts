/** Time for all headers, and the longest pause within a body or in the reading of a response. */
const maxStallSeconds = 10;

/** Clients that follow the header `Keep-Alive` use no connection that has been idle for longer. */
const announcedKeepAliveSeconds = 3;
/** A stop of nginx, and the end of its old workers after a reload, can take this much longer. */
const minKeepAliveSeconds = announcedKeepAliveSeconds + 1;

/** A request takes two. Thousands of stalled clients, waiting reads and open streams must leave room for the orders. */
const maxConnections = 16_384;
/** For logs, and the channels between the processes of nginx. */
const otherFiles = 64;

export interface ClientOptions {
  /** True if nginx knows `keepalive_min_timeout`, as it does from 1.27.4 on. */
  readonly hasKeepAliveMinimum?: boolean;
  /** The limit of open files that nginx inherits. Absent: nginx raises its limit, which a container's hard limit allows. */
  readonly maxOpenFiles?: number;
}

/** Options of `listen`. Linux would otherwise buffer up to 4 MB for each client that does not read. */
export const listenOptions = 'backlog=4096 sndbuf=32k';

/**
 * For the main context. When its connections run short, nginx closes idle connections. When its files run short, it accepts
 * no connection and reaches no instance. So the connections must run short first.
 */
export function connectionLines({ maxOpenFiles }: ClientOptions): string[] {
  return [
    ...(maxOpenFiles === undefined ? [`worker_rlimit_nofile ${maxConnections + otherFiles};`] : []),
    'events {',
    `  worker_connections ${Math.min(maxConnections, (maxOpenFiles ?? Infinity) - otherFiles)};`,
    '}',
    '',
  ];
}

/** For the http block: what a client's connection may cost, and how long it stays open. */
export function clientLines({ hasKeepAliveMinimum }: ClientOptions): string[] {
  return [
    'access_log off;',
    'tcp_nodelay on;',
    `client_header_timeout ${maxStallSeconds}s;`,
    `client_body_timeout ${maxStallSeconds}s;`,
    `send_timeout ${maxStallSeconds}s;`,
    'reset_timedout_connection on;',
    'keepalive_requests 100000;',
    ...(hasKeepAliveMinimum === true
      ? [
          '# After a reload, a connection stays open for longer than the announced time. Its next response closes it.',
          `keepalive_timeout 75s ${announcedKeepAliveSeconds}s;`,
          `keepalive_min_timeout ${minKeepAliveSeconds}s;`,
        ]
      : ['keepalive_timeout 75s;']),
    '',
  ];
}
