/**
 * Renders nginx's configuration for the front door from the topology. Paths are relative to nginx's prefix,
 * so no system folder is needed.
 */
import type { FrontDoorStrategy } from '#protocols/balancing/strategy.js';
import type { Declarations } from '#contract/declarations.js';
import { isBuiltIn } from '#contract/service-names.js';
import { startPage } from '#service-kit/http/start-page.js';
import type { OverloadConfig } from '#service-kit/config/admission-config.js';
import {
  addedMapLines,
  addedOf,
  addedProxyLines,
  addedServerLines,
  handOnWritesLines,
  writeLocations,
} from './added-services.js';
import { afterBodyLocation, awaitBodyLines, bodyServerLines } from './bodies.js';
import { canaryLines, drawnUpstream, separateCanaries } from './canaries.js';
import { closingLines, failedRequestLines } from './closing.js';
import {
  fallbackErrorPageLines,
  fallbackLocations,
  fallbackMapLines,
  fallbackOf,
  fallbackUpstreamLines,
} from './fallback.js';
import {
  limitLines,
  limitLinesUnderPressure,
  limitZoneLines,
  reservesOf,
  looksForPressure,
  pressureLines,
} from './limits.js';
import { passwordRejectionLines } from './passwords.js';
import { frontDoorProblems, problemBody } from './problems.js';
import { reserveErrorPageLines, reserveLocation, reserveUpstreamLines } from './reserves.js';
import { resultFormatLines, resultLogLines } from './results-log.js';
import { isInMonolith, isLimited, limitedServices, routesOf, type Route } from './routes.js';
import { clientLines, connectionLines, listenOptions, type ClientOptions } from './clients.js';
import { balancingKeyLines, upstreamLines, type UpstreamServer } from './upstream.js';
import { traceIdInParent } from '#service-kit/logging/correlation.js';

export interface FrontDoor extends ClientOptions {
  /** HOST:PORT, or a port alone. */
  readonly listen: string;
  readonly workers: number;
  /** Idle connections of each worker to each service. */
  readonly upstreamKeepAlive: number;
  /** Addresses or networks whose X-Forwarded-For names the client. Absent: none. */
  readonly trustedProxies?: readonly string[] | undefined;
  /** Deadline of POST /api/orders. nginx waits longer. */
  readonly orderDeadlineMs: number;
  readonly strategy: FrontDoorStrategy;
  /** Limits for each instance. nginx rejects the excess, which is the cheapest place. Absent: no limits. */
  readonly limits?: OverloadConfig;
  /** Source of the routes. Absent: the built-in services. */
  readonly services?: Declarations;
  /** All instances, by service. The monolith serves all routes except those of the database failover and the search. */
  readonly upstreams: ReadonlyMap<string, readonly UpstreamServer[]>;
  /**
   * EPOCH.VERSION of the view behind this configuration. /healthz returns it, so that tests and labs can see
   * which view is active.
   */
  readonly viewStamp?: string;
  /** Address of the console for browsers, to which `/` leads. Without it, a page names the commands. */
  readonly consoleUrl?: string | undefined;
  /** User of the workers; only if root starts nginx. */
  readonly workerUser?: string;
  /** Counts the plans of a launcher, which can replace one by the next. /healthz returns it. */
  readonly revision?: number;
}

/** A front door whose `upstreams` have only the stable instances. */
interface SplitDoor extends FrontDoor {
  /** The canaries that get requests, by service. */
  readonly canaries: FrontDoor['upstreams'];
}

export const revisionHeader = 'X-Front-Door-Revision';

export const viewHeader = 'X-Front-Door-View';

export const bodyLimitBytes = 64 * 1024;

/** Time beyond the order's deadline after which nginx abandons a request. */
const answerMarginMs = 4_000;

/** /control/invariants reads all orders, and waits for transactions in flight before it answers. */
const controlTimeoutMs = 150_000;

/** Timeout for reading products, which takes one query to the cache or the database. */
const readTimeoutMs = 3_000;
const pageServices = ['inventory', 'search'];

/** Time after which a read is not passed to another instance, since that one may be silent too. */
const nextCopyTimeoutMs = 4_000;

export function renderFrontDoor(given: FrontDoor): string {
  const door: SplitDoor = { ...given, ...separateCanaries(given.upstreams) };
  const options = {
    strategy: door.strategy,
    keepAlive: door.upstreamKeepAlive,
    passiveChecks: hasPassiveChecks(door),
  };
  return [
    ...processLines(door),
    'http {',
    ...indent([
      ...clientLines(door),
      ...httpLines(),
      ...failedRequestLines(door),
      ...resultFormatLines(door),
      ...limitZoneLines(door),
      ...balancingKeyLines(door.strategy),
      ...(addedOf(door).length > 0 ? addedMapLines(door.trustedProxies) : []),
      ...[...door.upstreams].flatMap(([service, servers]) =>
        upstreamLines(service, servers, { ...options, backups: backupsOf(service, door) }),
      ),
      ...[...door.canaries].flatMap(([service, canaries]) =>
        canaryLines(service, { canaries, stable: door.upstreams.get(service) ?? [] }, options),
      ),
      ...(hasPassiveChecks(door) ? fallbackMapLines : []),
      ...[...door.upstreams]
        .filter(([service]) => hasFallback(door, service))
        .flatMap(([service, servers]) => fallbackUpstreamLines(service, servers, door.upstreamKeepAlive)),
      ...limitedServices(door.services).flatMap((service) => reserveLines(door, service)),
      ...serverLines(door),
    ]),
    '}',
    '',
  ].join('\n');
}

function hasPassiveChecks({ upstreams }: FrontDoor): boolean {
  return !upstreams.has('control-plane');
}

/** True if the upstream needs a fallback (fallback.ts). A single instance needs none, as nginx never excludes it. */
function hasFallback(door: FrontDoor, upstream: string): boolean {
  return hasPassiveChecks(door) && (door.upstreams.get(upstream)?.length ?? 0) > 1;
}

/** Inventory and the monolith list products too, without an index. So a search process can be replaced. */
function backupsOf(service: string, { upstreams }: FrontDoor): readonly UpstreamServer[] {
  if (service !== 'search') return [];
  return (upstreams.get('inventory') ?? upstreams.get('monolith') ?? []).filter(({ down }) => down !== true);
}

function processLines(door: FrontDoor): string[] {
  return [
    'daemon off;',
    ...(door.workerUser === undefined ? [] : [`user ${door.workerUser};`]),
    `worker_processes ${door.workers};`,
    // An old worker finishes its requests, within this limit.
    'worker_shutdown_timeout 10s;',
    'pid nginx.pid;',
    'error_log stderr warn;',
    ...connectionLines(door),
  ];
}

function httpLines(): string[] {
  return [
    'server_tokens off;',
    'default_type application/octet-stream;',
    '',
    '# A body has at most 64 KiB and a response at most 256 KiB: both stay in memory.',
    `client_max_body_size ${bodyLimitBytes};`,
    `client_body_buffer_size ${bodyLimitBytes};`,
    'client_body_temp_path client-body;',
    'proxy_temp_path proxy;',
    'fastcgi_temp_path fastcgi;',
    'uwsgi_temp_path uwsgi;',
    'scgi_temp_path scgi;',
    'proxy_buffer_size 16k;',
    'proxy_buffers 16 16k;',
    'proxy_busy_buffers_size 64k;',
    'proxy_max_temp_file_size 0;',
    '',
    '# The correlation id of a caller is kept if it is harmless in logs and headers.',
    'map $http_x_correlation_id $correlation_id {',
    '  "~^[A-Za-z0-9._:-]{1,64}$" $http_x_correlation_id;',
    '  default $trace_or_request_id;',
    '}',
    'map $http_traceparent $trace_or_request_id {',
    `  "~${traceIdInParent.source}" $1;`,
    '  default $request_id;',
    '}',
    '',
  ];
}

function serverLines(door: SplitDoor): string[] {
  return [
    'server {',
    ...indent([
      `listen ${door.listen} ${listenOptions};`,
      'server_name _;',
      '',
      ...realAddressLines(door),
      ...pressureLines(door),
      ...(door.limits?.enabled === true ? bodyServerLines : []),
      ...(addedOf(door).length > 0 ? addedServerLines : []),
      ...proxyLines(),
      '',
      ...frontDoorProblems.flatMap(({ from, status }) => errorPageLines(door, from, status)),
      '',
      // Its `rewrite` skips each later `set` of the server, and an error page without an address would be a redirect.
      ...closingLines(door),
      ...resultLogLines(door),
      'location = /healthz {',
      '  default_type application/json;',
      '  add_header X-Served-By front-door always;',
      '  add_header X-Correlation-Id $correlation_id always;',
      '  # Shows whether nginx follows the X-Forwarded-For of this caller.',
      '  add_header X-Client-Address $remote_addr always;',
      '  # Shows when a change of the strategy is in force.',
      `  add_header X-Balancing ${door.strategy} always;`,
      ...(door.viewStamp === undefined ? [] : [`  add_header ${viewHeader} ${door.viewStamp} always;`]),
      ...(door.revision === undefined ? [] : [`  add_header ${revisionHeader} ${door.revision} always;`]),
      `  return 200 '{"status":"ok"}';`,
      '}',
      '',
      ...block('location = /', [
        'default_type "text/html; charset=utf-8";',
        'add_header X-Served-By front-door always;',
        door.consoleUrl === undefined ? `return 200 '${startPage}';` : `return 302 ${door.consoleUrl};`,
      ]),
      ...routesOf(door.services).flatMap((route) => locationLines(door, route)),
      ...limitedServices(door.services).flatMap((service) => limitedLocationLines(door, service)),
      ...fallbackLocationLines(door),
      ...addedOf(door).flatMap((service) => writeLocationLines(door, service)),
      'location / {',
      '  return 404;',
      '}',
      ...frontDoorProblems.flatMap((problem) => [
        '',
        `location = /_problem/${problem.from} {`,
        '  internal;',
        '  default_type application/problem+json;',
        '  add_header X-Served-By front-door always;',
        '  add_header X-Correlation-Id $correlation_id always;',
        ...(problem.status === 503 ? ['  add_header Retry-After 1 always;'] : []),
        `  return ${problem.status} '${problemBody(problem)}';`,
        '}',
      ]),
    ]),
    '}',
  ];
}

function errorPageLines(door: FrontDoor, from: number, status: number): string[] {
  if (from === 502 && hasPassiveChecks(door)) return fallbackErrorPageLines;
  if (from === 503 && door.limits?.enabled === true) return reserveErrorPageLines;
  return [`error_page ${from} =${status} /_problem/${from};`];
}

function realAddressLines({ trustedProxies = [] }: FrontDoor): string[] {
  if (trustedProxies.length === 0) return [];
  return [
    '# The client is the last address of the header that is no trusted proxy. It can invent those before it.',
    ...trustedProxies.map((proxy) => `set_real_ip_from ${proxy};`),
    'real_ip_header X-Forwarded-For;',
    'real_ip_recursive on;',
    '',
  ];
}

function locationLines(door: SplitDoor, route: Route): string[] {
  const { pattern, service } = route;
  const upstream = upstreamOf(service, door.upstreams);
  if (!door.upstreams.has(upstream)) return [];
  return block(`location ~ "${pattern}"`, [
    ...proxiedLines(door, service, upstream),
    ...(hasFallback(door, upstream) ? [`set $fallback @${fallbackOf(service)};`] : []),
    ...(isBuiltIn(service) ? [] : handOnWritesLines(service)),
    ...(isLimited(route) && door.limits?.enabled === true ? awaitBodyLines(service) : []),
    ...(isLimited(route) ? limitLines(door, service, upstream) : []),
  ]);
}

/**
 * Returns the fallback locations. Each service needs its own locations, because the services have different timeouts. A
 * request in a fallback location still counts against the limits of its original route.
 */
function fallbackLocationLines(door: SplitDoor): string[] {
  const services = new Set(routesOf(door.services).map(({ service }) => service));
  return [...services].flatMap((service) => {
    const upstream = upstreamOf(service, door.upstreams);
    if (!hasFallback(door, upstream)) return [];
    const proxied = proxiedLines(door, service, upstream, fallbackOf(upstream));
    return fallbackLocations(service, proxied).flatMap(([head, lines]) => block(head, lines));
  });
}

function writeLocationLines(door: SplitDoor, service: string): string[] {
  return writeLocations(service, door.upstreams.get(service) ?? [], (address) =>
    proxiedLines(door, service, service, address),
  ).flatMap(([head, lines]) => block(head, lines));
}

function reserveLines(door: SplitDoor, service: string): string[] {
  const upstream = upstreamOf(service, door.upstreams);
  const servers = door.upstreams.get(upstream) ?? [];
  return reservesOf(door, service, upstream).flatMap((reserve) =>
    reserveUpstreamLines(reserve, servers, door.strategy),
  );
}

function limitedLocationLines(door: SplitDoor, service: string): string[] {
  const upstream = upstreamOf(service, door.upstreams);
  if (!door.upstreams.has(upstream) || door.limits?.enabled !== true) return [];
  const proxied = proxiedLines(door, service, upstream);
  const overloaded = [...proxied, ...limitLinesUnderPressure(door, service, upstream)];
  return [
    ...block(`location ${afterBodyLocation(service)}`, [...proxied, ...limitLines(door, service, upstream)]),
    ...(looksForPressure(door) ? block(`location @${service}_overloaded`, overloaded) : []),
    ...(service === 'account' ? passwordRejectionLines : []),
    ...reservesOf(door, service, upstream).flatMap((reserve) =>
      block(...reserveLocation(reserve, proxiedLines(door, service, upstream, reserve.name))),
    ),
  ];
}

function proxiedLines(
  { orderDeadlineMs, canaries, services }: SplitDoor,
  service: string,
  upstream: string,
  target = upstream,
): string[] {
  const isControl = service === 'control-plane' || service === 'database-failover';
  const orderTimeoutMs = orderDeadlineMs + answerMarginMs;
  const usualTimeoutMs = pageServices.includes(service) ? readTimeoutMs : orderTimeoutMs;
  const answerTimeoutMs = services?.[service]?.timeoutMs ?? usualTimeoutMs;
  const canaryCount = isControl ? 0 : (canaries.get(target)?.length ?? 0);
  return [
    `proxy_pass http://${canaryCount > 0 ? drawnUpstream(target) : target};`,
    // If all canaries refuse the connection, one attempt must be left for a stable instance.
    ...(canaryCount > 0 ? [`proxy_next_upstream_tries ${canaryCount + 1};`] : []),
    `proxy_read_timeout ${isControl ? controlTimeoutMs : answerTimeoutMs}ms;`,
    // Changes through the control plane, including DELETE, are sent only once.
    ...(isControl && upstream !== 'monolith' ? ['proxy_next_upstream off;'] : []),
    ...(isBuiltIn(service) ? [] : addedProxyLines),
  ];
}

function block(head: string, lines: string[]): string[] {
  return [`${head} {`, ...indent(lines), '}', ''];
}

/** In stages without a control-plane process, the order service serves its routes. */
function upstreamOf(service: string, upstreams: FrontDoor['upstreams']): string {
  if (upstreams.has('monolith') && isInMonolith(service)) return 'monolith';
  return service === 'control-plane' && !upstreams.has('control-plane') ? 'order' : service;
}

function proxyLines(): string[] {
  return [
    'proxy_http_version 1.1;',
    'proxy_set_header Connection "";',
    'proxy_set_header Host $http_host;',
    'proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;',
    'proxy_set_header X-Correlation-Id $correlation_id;',
    'proxy_connect_timeout 1s;',
    'proxy_send_timeout 10s;',
    '# Only GET and HEAD are retried on another instance: nginx never retries POST, and /control, the only',
    '# location with another method, disables retries.',
    '# 503 is a rejection by a running instance. As a condition for retries, it would count as a failure.',
    'proxy_next_upstream error timeout http_502;',
    'proxy_next_upstream_tries 2;',
    `proxy_next_upstream_timeout ${nextCopyTimeoutMs}ms;`,
  ];
}

function indent(lines: string[]): string[] {
  return lines.map((line) => (line === '' ? '' : `  ${line}`));
}
