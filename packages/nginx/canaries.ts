/**
 * The canaries of a service have their own nginx upstream. For each request, nginx chooses at random between that
 * upstream and the upstream of the stable instances. Weights in a single upstream would not give the canaries their
 * configured share of the requests: `least-conn` prefers an idle canary whatever its weight, and the hash strategies
 * distribute clients instead of requests.
 */
import { splitCanaries } from '#protocols/balancing/target.js';
import { upstreamLines, type UpstreamOptions, type UpstreamServer } from './upstream.js';

type Upstreams = ReadonlyMap<string, readonly UpstreamServer[]>;

const isUp = ({ down }: UpstreamServer): boolean => down !== true;

/** Returns the name of the nginx variable that holds the upstream (canary or stable) chosen for a request. */
export const drawnUpstream = (service: string): string => `$upstream_of_${service.replaceAll('-', '_')}`;

/**
 * Takes the canaries out of the upstreams. `canaries` has only the services whose canaries get requests now. If no stable
 * instance of a service is up, its canaries stay in the upstream, and so get all requests.
 */
export function separateCanaries(all: Upstreams): { upstreams: Upstreams; canaries: Upstreams } {
  const upstreams = new Map(all);
  const canaries = new Map<string, readonly UpstreamServer[]>();
  for (const [service, servers] of all) {
    const split = splitCanaries(servers);
    if (!split.stable.some(isUp)) continue;
    upstreams.set(service, split.stable);
    if (split.percent > 0 && split.canaries.some(isUp)) canaries.set(service, split.canaries.filter(isUp));
  }
  return { upstreams, canaries };
}

/** Returns the upstream of a service's canaries, and the random choice between the canary and stable upstreams. */
export function canaryLines(
  service: string,
  servers: { readonly canaries: readonly UpstreamServer[]; readonly stable: readonly UpstreamServer[] },
  options: UpstreamOptions,
): string[] {
  // The name cannot collide, because service names have no underscores.
  const upstream = `${service}_canary`;
  // The stable instances are backups, which take a request whose connection a canary refuses. nginx supports backups
  // only under round robin.
  const backups = servers.stable.filter(isUp);
  return [
    ...upstreamLines(upstream, servers.canaries, { ...options, strategy: 'round-robin', backups }),
    `split_clients $request_id ${drawnUpstream(service)} {`,
    `  ${splitCanaries(servers.canaries).percent}% ${upstream};`,
    `  * ${service};`,
    '}',
    '',
  ];
}
