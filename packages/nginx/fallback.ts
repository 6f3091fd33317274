/**
 * Without a control plane, nginx excludes an instance for a moment after a failure, and it counts a slow response as a
 * failure. If all instances are sometimes slow, it therefore excludes all of them, and answers 502 ("no live
 * upstreams"). The fallback passes such a request to a second upstream, which has the same instances but never excludes
 * any of them.
 *
 * Listing the instances again as `backup` servers would not work: nginx does not support backups under the hash and
 * random strategies, and under round robin a frozen instance would get as many requests as a healthy instance.
 */
import { upstreamLines, type UpstreamServer } from './upstream.js';

/** Lines for the `server` block that send a 502 to the fallback. They replace the plain `error_page` of status 502. */
export const fallbackErrorPageLines = [
  'set $fallback "";',
  'error_page 502 = $after_502;',
  '# Requests that fail in the fallback also get a problem document.',
  'recursive_error_pages on;',
];

/** Lines for the `http` block that decide whether a 502 goes to the fallback or becomes a problem document. */
export const fallbackMapLines = [
  '# The fallback gets a request only if the last attempt has sent no byte of it, so no POST is executed twice.',
  'map "$fallback $upstream_bytes_sent" $after_502 {',
  '  volatile;',
  String.raw`  "~^(@\S+) (.+ )?0$" $1;`,
  '  default /_problem/502;',
  '}',
  '',
];

/** Returns the name of the fallback's upstream or location. It cannot collide: service names have no underscores. */
export function fallbackOf(name: string): string {
  return `${name}_fallback`;
}

/**
 * Returns the fallback's upstream. It uses `least-conn`, which avoids a frozen instance without counting failures,
 * because open requests pile up at that instance.
 */
export function fallbackUpstreamLines(
  upstream: string,
  servers: readonly UpstreamServer[],
  keepAlive: number,
): string[] {
  return upstreamLines(fallbackOf(upstream), servers, {
    strategy: 'least-conn',
    keepAlive,
    passiveChecks: false,
  });
}

/**
 * Returns the two locations of a service's fallback. The first location does not retry after an error, because retries
 * would multiply the load while all instances fail. If the first location picks a dead instance, which refuses the
 * connection, the request goes to the second location, which tries every instance.
 *
 * @param proxied the lines that pass a request to the fallback's upstream
 */
export function fallbackLocations(
  service: string,
  proxied: readonly string[],
): [head: string, lines: string[]][] {
  const first = `@${fallbackOf(service)}`;
  const second = `${first}_any`;
  return [
    [`location ${first}`, [...proxied, `set $fallback ${second};`, 'proxy_next_upstream timeout;']],
    [`location ${second}`, [...proxied, 'set $fallback "";', 'proxy_next_upstream_tries 0;']],
  ];
}
