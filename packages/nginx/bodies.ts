/**
 * `limit_conn` counts a request as soon as its headers have arrived. A few clients that stall in their bodies would take
 * all places. So a counted request with a body first visits a location without limits, whose upstream has no usable
 * server: nginx reads the whole body, fails with 502 without opening a connection, and continues in a location with
 * the limits.
 */
import { internalStatus } from './internal-statuses.js';
import { frontDoorProblems } from './problems.js';

/** It cannot collide with a service, whose name has no underscore. */
const reader = 'read_body';

/** For the http block, after the keys of the limits. */
export const bodyMapLines = [
  'map "$counted_read$counted_order$counted_password $content_length$http_transfer_encoding" $has_counted_body {',
  String.raw`  "~^\S+ \S" 1;`,
  '  default 0;',
  '}',
  `upstream ${reader} { server 127.0.0.1:1 down; }`,
  '',
];

/** For the server block. */
export const bodyServerLines = [
  `error_page ${internalStatus.unreadBody} = @${reader};`,
  `location @${reader} {`,
  `  proxy_pass http://${reader};`,
  // Otherwise the watch for a client that leaves would stay active in the next location.
  '  proxy_ignore_client_abort on;',
  // The failure is intended.
  '  error_log stderr crit;',
  // A location with an error page inherits none.
  ...frontDoorProblems.map(({ from, status }) =>
    from === 502 ? '  error_page 502 = $after_body;' : `  error_page ${from} =${status} /_problem/${from};`,
  ),
  '}',
  '',
];

/** Returns the name of the location in which a request to `service` continues once its body has arrived. */
export function afterBodyLocation(service: string): string {
  return `@${service}_with_body`;
}

/** For the location of a route, before its limits. */
export function awaitBodyLines(service: string): string[] {
  return [
    `if ($has_counted_body) { set $after_body ${afterBodyLocation(service)}; return ${internalStatus.unreadBody}; }`,
  ];
}
