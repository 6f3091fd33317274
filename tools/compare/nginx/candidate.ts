/** A candidate is a piece of nginx configuration. The measurement and the report use the same text of it. */
import { nameOf, parseConfig, renderConfig, type Directive } from './syntax.js';

export interface OwnServer {
  /** As the user has named it, such as `localhost:3001`. */
  readonly name: string;
  /** IP address and port, as nginx writes them. A name with several addresses would be several servers to nginx. */
  readonly address: string;
}

export interface Candidate {
  readonly name: string;
  readonly upstreamName: string;
  readonly upstream: readonly Directive[];
  /** Further directives of the `http` block. */
  readonly http: readonly Directive[];
  /** The prefix of the location. */
  readonly path: string;
  readonly location: readonly Directive[];
}

interface Recipe {
  readonly method?: string;
  readonly hasWeights?: true;
  readonly retries?: true;
  readonly rejectsBackup?: true;
}

/** Of candidates that measure alike, the earlier candidate wins. */
const recipes = {
  'round-robin': {},
  retry: { retries: true },
  'least-conn-retry': { method: 'least_conn;', hasWeights: true, retries: true },
  'least-conn': { method: 'least_conn;' },
  'weighted-least-conn': { method: 'least_conn;', hasWeights: true },
  weighted: { hasWeights: true },
  'random-two': { method: 'random two least_conn;', rejectsBackup: true },
  'least-time': { method: 'least_time last_byte;' },
  'hash-uri': { method: 'hash $request_uri consistent;', rejectsBackup: true },
} as const satisfies Record<string, Recipe>;

export type OwnStrategy = keyof typeof recipes;
export const ownStrategies = Object.keys(recipes) as OwnStrategy[];
export const methodNames = ['least_conn', 'least_time', 'random', 'hash', 'ip_hash'];

/** The first version of nginx with a word of a candidate, the latest first. The shared `zone` needs 1.9.0. */
const firstVersions: readonly (readonly [RegExp, string])[] = [
  [/^\s*least_time /m, '1.31.0'],
  [/^\s*keepalive \d+ local|^\s*proxy_http_version 2/m, '1.29.7'],
  [/^\s*keepalive_time /m, '1.19.10'],
  [/^\s*proxy_socket_keepalive /m, '1.15.6'],
  [/^\s*keepalive_(?:timeout|requests) /m, '1.15.3'],
  [/^\s*random\b/m, '1.15.1'],
  [/ max_conns=| http_429| non_idempotent/, '1.11.13'],
];

/**
 * nginx's default for the servers, with connections that stay open.
 *
 * @param tlsName the name for SNI, if the servers speak HTTPS
 */
export function newDefaultCandidate(servers: readonly OwnServer[], tlsName: string | undefined): Candidate {
  const tls = tlsName === undefined ? '' : `proxy_ssl_server_name on; proxy_ssl_name ${tlsName};`;
  return {
    name: 'round-robin',
    upstreamName: 'backend',
    upstream: [
      ...servers.map(({ address }) => ({ words: ['server', address] })),
      { words: ['keepalive', '256'] },
    ],
    http: [],
    path: '/',
    location: parseConfig(
      `proxy_pass ${tls === '' ? 'http' : 'https'}://backend; proxy_http_version 1.1; ${tls}`,
    ),
  };
}

export interface Tuning {
  readonly servers: readonly OwnServer[];
  readonly weights: readonly number[];
  /** The statuses after which a retrying candidate tries another server. */
  readonly retried: readonly number[];
}

/** Returns `base` with another way of balancing, and all its other settings. */
export function deriveCandidate(
  name: OwnStrategy,
  base: Candidate,
  { servers, weights, retried }: Tuning,
): Candidate {
  const { method = '', hasWeights, retries }: Recipe = recipes[name];
  const serverLines = servers.map(({ name: typed, address }, index): Directive => {
    const own =
      base.upstream.find(({ words }) => words[0] === 'server' && words[1] === address)?.words.slice(2) ?? [];
    const kept = own.filter(
      (word) => !(retries ? /^(?:weight|max_fails|fail_timeout)=/ : /^weight=/).test(word),
    );
    const weight = hasWeights && new Set(weights).size > 1 ? [`weight=${weights[index] ?? 1}`] : [];
    // A retried status counts as a failure, and by default a single failure takes the server out for 10 s.
    return {
      words: ['server', address, ...weight, ...kept, ...(retries ? ['max_fails=0'] : [])],
      comment: /^localhost:/.test(typed) || typed === address ? undefined : typed,
    };
  });
  const rest = base.upstream.filter((one) => !['server', 'zone', ...methodNames].includes(nameOf(one)));
  const statuses = retried.map((status) => `http_${status}`).join(' ');
  const retry = retries
    ? parseConfig(`proxy_next_upstream error timeout ${statuses}; proxy_next_upstream_tries 3;`)
    : [];
  return {
    ...base,
    name,
    // Without a zone, each worker of nginx would count only its own connections.
    upstream: [...parseConfig(`zone ${base.upstreamName} 256k; ${method}`), ...serverLines, ...rest],
    location: [...base.location.filter((one) => !retry.map(nameOf).includes(nameOf(one))), ...retry],
  };
}

/** True if this nginx accepts the strategy in place of the method of `base`. */
export function canDerive(name: OwnStrategy, base: Candidate, nginxVersion: string): boolean {
  const { method = '', rejectsBackup }: Recipe = recipes[name];
  const hasBackup = base.upstream.some(({ words }) => words.includes('backup'));
  return (
    !(rejectsBackup && hasBackup) &&
    nginxVersion.localeCompare(versionFor(method), 'en', { numeric: true }) >= 0
  );
}

function versionFor(text: string): string {
  return firstVersions.find(([pattern]) => pattern.test(text))?.[1] ?? '1.9.0';
}

export interface CandidateText {
  /** For the `http` block. */
  readonly nginxConfig: string;
  /** The lines of the location, whose prefix is `locationPath`. */
  readonly location: readonly string[];
  readonly locationPath: string;
  readonly needsNginx: string;
}

export function setsHeader({ location }: Candidate, name = /./): boolean {
  return location.some(({ words }) => words[0] === 'proxy_set_header' && name.test(words[1] ?? ''));
}

export function renderCandidate(candidate: Candidate): CandidateText {
  const { upstreamName, upstream, http, path } = candidate;
  const keepsAlive = upstream.some((one) => nameOf(one) === 'keepalive') && !setsHeader(candidate);
  // In the location, this line would cancel all headers that the location inherits, such as Host and X-Forwarded-For.
  const connection = [
    '# For keepalive. If your server or location has proxy_set_header lines, move this line to them.',
    'proxy_set_header Connection "";',
  ];
  const lines = renderConfig([...http, { words: ['upstream', upstreamName], block: upstream }]);
  const nginxConfig = `${[...lines, ...(keepsAlive ? connection : [])].join('\n')}\n`;
  const location = renderConfig(candidate.location);
  return {
    nginxConfig,
    location,
    locationPath: path,
    needsNginx: versionFor(nginxConfig + location.join('\n')),
  };
}
