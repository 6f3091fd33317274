/** Only the front door of a launcher has a revision. */
export interface Revised {
  readonly revision?: number;
}

/** While this file exists in nginx's folder, each response closes its connection. Needs a `revision`. */
export const closingFile = 'closing';

/** While `closingFile` exists, nginx notes status and correlation id of each failed call of the API in this file. */
export const failedRequestsFile = 'failed-requests.log';

export function failedRequestLines({ revision }: Revised): string[] {
  if (revision === undefined) return [];
  return [
    '# 202 is an order whose outcome is unknown, and 499 a request whose client has given up.',
    'map "$is_closing $status $request_uri" $has_failed {',
    '  "~^1 (202|429|499|5..) /api/" 1;',
    '  default 0;',
    '}',
    "log_format failed '$status $correlation_id';",
    '',
  ];
}

export function closingLines({ revision }: Revised): string[] {
  if (revision === undefined) return [];
  return [
    '# A reload closes idle connections, which fails a request that a client sends at that moment. So before planned',
    '# reloads, requests pass through a location that ends the keep-alive of their connection.',
    `if (-f ${closingFile}) { set $is_closing 1; rewrite ^ /_closing$uri last; }`,
    'uninitialized_variable_warn off;',
    `access_log ${failedRequestsFile} failed if=$has_failed;`,
    'location ^~ /_closing/ {',
    '  internal;',
    '  keepalive_timeout 0;',
    '  rewrite ^/_closing(.*) $1 last;',
    '}',
    '',
  ];
}
