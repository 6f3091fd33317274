/** The configuration of the temporary nginx: a candidate's site, confined, and with a header that tells what it did. */
import { zoneSize } from '#nginx/zone-size.js';
import {
  confine,
  confineUpstream,
  downServer,
  elsewhere,
  entryVariables,
  ownPrefix,
  type Confined,
} from './allow-list.js';
import { lacksConnectionHeader, type Candidate, type OwnServer } from './candidate.js';
import {
  flatten,
  named,
  nameOf,
  parseConfig,
  renderLines,
  type Directive,
  type RenderedLine,
} from './syntax.js';

/** The response header that lists the address of each server that nginx has tried, or else has a location's marker. */
export const triedHeader = 'x-tried-servers';

export interface Harness {
  readonly port: number;
  readonly healthPort: number;
  /** The load tester names its clients in X-Forwarded-For, because all of them connect from one address. */
  readonly hasClients: boolean;
  /** Replaces the upstream's servers. With `none`, nginx shows where it routes a request, and connects to nothing. */
  readonly only?: OwnServer | 'none' | undefined;
  /** Variables that a dropped directive or a module would have defined. */
  readonly emptyVariables?: readonly string[];
}

const maxWorkers = 64;

/** True if the candidate may choose a server by the address of the client. */
export function needsClients({ upstream, site }: Candidate): boolean {
  const tables = site.http.filter((one) => /^(?:map|split_clients)$/.test(nameOf(one)));
  const hashes = named(upstream.block, 'hash').length > 0;
  return flatten([upstream, ...(hashes ? tables : [])]).some(({ words }) =>
    /ip_hash|remote_addr|x_forwarded_for/.test(words.join()),
  );
}

export function confineCandidate({ site, upstreamName, scheme, entry }: Candidate, port = 0): Confined {
  return confine(site.http, { upstreamName, scheme, entry, port });
}

export function renderHarness(candidate: Candidate, harness: Harness): RenderedLine[] {
  const { site, entry, upstreamName } = candidate;
  const { port, healthPort, hasClients, only, emptyVariables = [] } = harness;
  const values: Record<(typeof entryVariables)[number], string> = {
    scheme: entry.isTls ? 'https' : 'http',
    https: entry.isTls ? 'on' : '',
    server_port: /^\d+$/.test(entry.port) ? entry.port : '',
    ssl_protocol: entry.isTls ? 'TLSv1.3' : '',
  };
  const constant = (name: string, value = ''): string => `map $pid $${name} { default "${value}"; }`;
  // No path leads through /dev/null, not even with "..". So nginx finds no file, and `try_files` takes its fallback.
  const frame = parseConfig(`
    root /dev/null/none; log_not_found off; access_log off; uninitialized_variable_warn off; keepalive_requests 1000000;
    ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${kind};`).join(' ')}
    ${['map', 'server_names', 'variables', 'proxy_headers'].map((kind) => `${kind}_hash_bucket_size 512;`).join(' ')}
    map_hash_max_size 65536; server_names_hash_max_size 65536;
    ${entryVariables.map((name) => constant(ownPrefix + name, values[name])).join(' ')}
    ${[`${ownPrefix}marker`, ...emptyVariables].map((name) => constant(name)).join(' ')}
    map $upstream_addr $${ownPrefix}tried { "" $${ownPrefix}marker; default $upstream_addr; }
    add_header ${triedHeader} $${ownPrefix}tried always;
    ${hasClients ? 'set_real_ip_from 127.0.0.1; real_ip_header X-Forwarded-For;' : ''}
    server { listen 127.0.0.1:${healthPort}; return 200; }`);
  const { http } = confineCandidate(candidate, port);
  const connection = lacksConnectionHeader(candidate) ? parseConfig('proxy_set_header Connection "";') : [];
  const upstreams = [
    { words: ['upstream', upstreamName], block: upstreamOf(candidate, only) },
    { words: ['upstream', elsewhere], block: [downServer] },
  ];
  const events = named(site.main, 'events')
    .flatMap(({ block = [] }) => block)
    .filter((one) => /^(?:multi_accept|accept_mutex)$/.test(nameOf(one)) && one.block === undefined);
  return renderLines([
    ...parseConfig(`daemon off; pid nginx.pid; lock_file nginx.lock; worker_processes ${workersOf(candidate)};
      error_log stderr ${only === 'none' ? 'crit' : 'warn'};`),
    { words: ['events'], block: [{ words: ['worker_connections', '10000'] }, ...events] },
    {
      words: ['http'],
      block: [...frame, ...upstreams, ...(site.isPiece ? withHost([...connection, ...http], true) : http)],
    },
  ]);
}

/** nginx's default is one worker, but the nginx.conf of every distribution has `auto`. */
export function workersOf({ site }: Candidate): string {
  const typed = named(site.main, 'worker_processes')[0]?.words[1] ?? (site.isWhole ? '1' : 'auto');
  return /^[1-9]\d*$/.test(typed) ? String(Math.min(maxWorkers, Number(typed))) : 'auto';
}

function upstreamOf({ upstream, addresses }: Candidate, only: Harness['only']): Directive[] {
  const lines = confineUpstream(upstream, (typed) => addresses.get(typed));
  if (only === 'none') return [downServer];
  if (only !== undefined)
    return [
      { words: ['server', only.address] },
      ...lines.filter((one) => nameOf(one).startsWith('keepalive')),
    ];
  const hasZone = named(upstream.block, 'zone').length > 0;
  return [...(hasZone ? [{ words: ['zone', `${ownPrefix}zone`, zoneSize] }] : []), ...lines];
}

/** A piece lacks the Host line of the user's own configuration. This adds it at each level that nginx may use. */
function withHost(block: readonly Directive[], isTop = false): Directive[] {
  const headers = named(block, 'proxy_set_header');
  const lacksHost =
    (isTop || headers.length > 0) && !headers.some(({ words }) => /^host$/i.test(words[1] ?? ''));
  return [
    ...(lacksHost ? parseConfig('proxy_set_header Host $http_host;') : []),
    ...block.map((one) =>
      /^(?:server|location)$/.test(nameOf(one)) ? { ...one, block: withHost(one.block ?? []) } : one,
    ),
  ];
}

/** A line of nginx's error log about a server. */
export interface Complaint {
  /** Undefined if nginx had no server left. */
  readonly address: string | undefined;
  /** Without the request, whose address may contain a token, and without quoted data of the server. */
  readonly reason: string;
}

export const ejection = 'upstream server temporarily disabled';

export function readComplaints(log: string): Complaint[] {
  return [...log.matchAll(/\[(?:warn|error|crit|alert)\] \d+#\d+: \*\d+ (.*?), client: (.*)/g)].flatMap(
    ([, text = '', rest = '']) => {
      if (text.includes('buffered to a temporary file')) return [];
      const reason = text
        .replace(/:? ".*"/, '')
        .replace(/[^\x20-\x7e]/g, '?')
        .slice(0, 200);
      return [{ address: /upstream: "\w+:\/\/(unix:[^:"]+|[^/"]+:\d+)/.exec(rest)?.[1], reason }];
    },
  );
}
