import { isServiceOverloaded } from '#service-kit/overload/overload-state.js';
import type { Declarations } from '#contract/declarations.js';
import { isBuiltIn } from '#contract/service-names.js';
import type { OverloadConfig } from '#service-kit/config/admission-config.js';
import { bodyMapLines } from './bodies.js';
import { passwordLimitLines, passwordZoneLines } from './passwords.js';
import { reserveMapLines, useReserveLine, type Reserve } from './reserves.js';
import { isInMonolith, limitedServices } from './routes.js';
import { internalStatus } from './internal-statuses.js';
import type { UpstreamServer } from './upstream.js';
import { zoneSize } from './zone-size.js';

/** The fields of a front door on which its limits depend. */
interface Limited {
  readonly limits?: OverloadConfig;
  readonly services?: Declarations;
  readonly upstreams: ReadonlyMap<string, readonly UpstreamServer[]>;
}

/**
 * Folder, relative to nginx's prefix, with one file for each overloaded service. nginx checks it at each
 * request. A reload would start new workers and close all connections during the overload.
 */
export const pressureFolder = 'pressure';

/** nginx cannot tell a stream from a slow read. So an added service limits its reads itself, and this limit bounds its streams. */
const maxOpenReadsOfAddedService = 1_000;

/**
 * Requests that nginx passes on, as multiples of those that the instances run at once. The others wait in the instances,
 * which decide by the waiting time. So these limits only bound the memory, and make the rejection of a flood cheap.
 */
const passedOn = {
  usual: { orders: 2, reads: 6 },
  underPressure: { orders: 2, reads: 0.5 },
  withoutReports: { orders: 1, reads: 3 },
};

/** The share of the requests that an instance runs at once, which is moved from `limit_conn` to a reserve. */
const reservedShare = 0.5;

/**
 * A page above the default of 20 items costs up to five times as much, and can be too large for the socket of a client that does
 * not read. So the large pages of each list have places of their own, as a share of those of the other reads.
 */
const largePages = { share: 1 / 8, sizes: String.raw`0*(2[1-9]|[3-9]\d|[1-9]\d\d+)` };

/** Of all services together. Otherwise each client that does not read could start a long series of requests. */
const maxPipelined = 64;

/** A single instance, such as that of search, must be able to hold as many clients as the usual pair. */
const minInstancesForReads = 2;

/** While the orders are overloaded, even the waiting and the rejection of reads in the instances would take their CPU time. */
export function servicesUnderPressure({ limits, services, upstreams }: Limited): string[] {
  const isPressed = limits?.enabled === true && isServiceOverloaded(usable(upstreams.get('order')));
  return isPressed ? limitedServices(services) : [];
}

/** Defines the keys of the limits. nginx does not count requests with an empty key. */
export function limitZoneLines(door: Limited): string[] {
  if (door.limits?.enabled !== true) return [];
  const services = limitedOf(door);
  return [
    '# Each key has its own places. $pipe is "p" for a pipelined request, and "." otherwise.',
    'map "$request_method $uri" $counted_read {',
    String.raw`  "~^(GET|HEAD) /api/(docs|openapi\.json)(/|$)" docs$pipe;`,
    '  "~^(GET|HEAD) " read$pipe;',
    '  default "";',
    '}',
    'map "$request_method $uri" $counted_order {',
    '  "~^POST /api/orders/?$" order$pipe;',
    '  default "";',
    '}',
    'map "$request_method $uri" $counted_password {',
    '  "~^POST /api/(tokens|accounts)/?$" password;',
    '  default "";',
    '}',
    'map "$counted_read $arg_pageSize $uri" $counted_large_page {',
    String.raw`  "~^read. ${largePages.sizes} /api/(?<large_list>\w{1,32})" $large_list;`,
    '  default "";',
    '}',
    'map $pipe $counted_pipelined { p pipelined; }',
    zoneLine('large_pages', '$counted_large_page'),
    zoneLine('pipelined', '$counted_pipelined'),
    ...services.map((service) => zoneLine(readZone(service), '$counted_read$counted_large_page')),
    ...(services.includes('order') ? [zoneLine('orders', '$counted_order')] : []),
    ...(services.includes('account') ? passwordZoneLines : []),
    'limit_conn_status 503;',
    'limit_conn_log_level info;',
    '',
    ...bodyMapLines,
    ...reserveMapLines,
  ];
}

/**
 * For the server block. A location of an overloaded service passes its requests to another location, with
 * lower limits on the same counters. So requests that were already in flight count too.
 */
export function pressureLines(door: Limited): string[] {
  if (!looksForPressure(door)) return [];
  return [
    `root ${pressureFolder};`,
    `error_page ${internalStatus.overloaded} = @\${service}_overloaded;`,
    '# Requests that are rejected there also get a problem document.',
    'recursive_error_pages on;',
    '',
  ];
}

/** For the location of a service, which passes requests to its instances. */
export function limitLines(door: Limited, service: string, upstream: string): string[] {
  if (!looksForPressure(door)) return connectionLimits(door, service, upstream, passedOn.withoutReports);
  return [
    `set $service ${service};`,
    `if (-f $document_root/${service}) { return ${internalStatus.overloaded}; }`,
    ...connectionLimits(door, service, upstream, passedOn.usual),
  ];
}

/** For the location that replaces it while the service is overloaded. */
export function limitLinesUnderPressure(door: Limited, service: string, upstream: string): string[] {
  return connectionLimits(door, service, upstream, passedOn.underPressure);
}

/** Whether the configuration has locations and files for overloaded services. */
export function looksForPressure({ limits, upstreams }: Limited): boolean {
  return limits?.enabled === true && upstreams.has('control-plane');
}

function connectionLimits(
  door: Limited,
  service: string,
  upstream: string,
  factors: typeof passedOn.usual,
): string[] {
  const { limits } = door;
  if (limits?.enabled !== true) return [];
  if (!isBuiltIn(service)) return [`limit_conn ${readZone(service)} ${maxOpenReadsOfAddedService};`];
  const copies = copiesOf(door, upstream);
  const reads = Math.ceil(Math.max(minInstancesForReads, copies) * factors.reads * limits.readsInFlight);
  const orders = copies * factors.orders * limits.ordersInFlight;
  const limitTo = (total: number, zone: string, key: string, reserved: number): string[] => [
    `limit_conn ${zone} ${total - copies * reserved};`,
    ...(reserved > 0 ? [useReserveLine(key, reserveOf(zone))] : []),
  ];
  // Under pressure, the reads give way to the orders, and so have no reserve.
  const reservedReads = factors === passedOn.underPressure ? 0 : reservedOf(limits.readsInFlight);
  return [
    ...(ignoresClientAbort(door, service) ? ['proxy_ignore_client_abort on;'] : []),
    `limit_conn pipelined ${maxPipelined};`,
    `limit_conn large_pages ${Math.ceil(reads * largePages.share)};`,
    ...limitTo(reads, readZone(service), '$counted_read', reservedReads),
    ...(service === 'order'
      ? limitTo(orders, 'orders', '$counted_order', reservedOf(limits.ordersInFlight))
      : []),
    ...(service === 'account' ? passwordLimitLines(copies) : []),
  ];
}

/** The reserves of a service's limits (reserves.ts). An added service has no reserve, since its streams are not buffered. */
export function reservesOf(door: Limited, service: string, upstream: string): Reserve[] {
  const { limits, upstreams } = door;
  if (limits?.enabled !== true || !isBuiltIn(service) || !upstreams.has(upstream)) return [];
  const newReserve = (zone: string, inFlight: number): Reserve => ({
    name: reserveOf(zone),
    placesPerInstance: reservedOf(inFlight),
    ignoresClientAbort: ignoresClientAbort(door, service),
  });
  return [
    newReserve(readZone(service), limits.readsInFlight),
    ...(service === 'order' ? [newReserve('orders', limits.ordersInFlight)] : []),
  ].filter(({ placesPerInstance }) => placesPerInstance > 0);
}

/**
 * Otherwise nginx would replace the connection of each client that gives up, and new connections would pile up in
 * front of a busy instance, where no limit counts them. But account must notice such a client to skip its password
 * hash, and the earlier stages must notice it so that `evolve` counts it.
 */
function ignoresClientAbort(door: Limited, service: string): boolean {
  return looksForPressure(door) && service !== 'account';
}

function reservedOf(inFlight: number): number {
  return Math.floor(reservedShare * inFlight);
}

function reserveOf(zone: string): string {
  return `${zone}_reserve`;
}

function copiesOf({ upstreams }: Limited, upstream: string): number {
  return Math.max(1, usable(upstreams.get(upstream)).length);
}

function usable(copies: readonly UpstreamServer[] = []): UpstreamServer[] {
  return copies.filter(({ down }) => down !== true);
}

/** Running services with limits, including those in the monolith, which has no search. */
function limitedOf({ services, upstreams }: Limited): string[] {
  const withinMonolith = (service: string): boolean => upstreams.has('monolith') && isInMonolith(service);
  return limitedServices(services).filter((service) => upstreams.has(service) || withinMonolith(service));
}

function zoneLine(zone: string, key: string): string {
  return `limit_conn_zone ${key} zone=${zone}:${zoneSize};`;
}

function readZone(service: string): string {
  return `${service}_reads`;
}
