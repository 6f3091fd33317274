/** The nginx around a candidate. It adds no setting that changes how nginx treats the servers. */
import { renderCandidate, setsHeader, type Candidate } from './candidate.js';

/** The response header that lists the address of each server that nginx has tried. */
export const triedHeader = 'x-tried-servers';

export interface Harness {
  readonly port: number;
  readonly healthPort: number;
  /** The load tester names its clients in X-Forwarded-For, because all of them connect from one address. */
  readonly hasClients: boolean;
}

/** True if the candidate chooses a server by the address of the client. */
export function needsClients({ upstream, http }: Candidate): boolean {
  return /ip_hash|remote_addr|x_forwarded_for/.test(JSON.stringify([upstream, http]));
}

export function renderHarness(candidate: Candidate, { port, healthPort, hasClients }: Harness): string {
  const { nginxConfig, location, locationPath } = renderCandidate(candidate);
  // It stands for the Host line of the user's own configuration, at the level that nginx will use.
  const host = setsHeader(candidate, /^host$/i) ? '' : 'proxy_set_header Host $http_host;';
  const [outerHost, innerHost] = setsHeader(candidate) ? ['', host] : [host, ''];
  return [
    'daemon off; pid nginx.pid; error_log stderr warn;',
    'events { worker_connections 10000; }',
    'http {',
    ...['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${kind};`),
    `access_log off; keepalive_requests 1000000; ${outerHost}`,
    hasClients ? 'set_real_ip_from 127.0.0.1; real_ip_header X-Forwarded-For;' : '',
    `server { listen 127.0.0.1:${healthPort}; return 200; }`,
    nginxConfig,
    `server { listen 127.0.0.1:${port} backlog=4096;`,
    locationPath === '/' ? '' : 'location / { return 404; }',
    `location ${locationPath} {`,
    ...location,
    `${innerHost} add_header ${triedHeader} $upstream_addr always;`,
    '} } }',
    '',
  ].join('\n');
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
      return [{ address: /upstream: "https?:\/\/([^/"]+:\d+)/.exec(rest)?.[1], reason }];
    },
  );
}
