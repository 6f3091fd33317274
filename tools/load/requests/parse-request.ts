/** Makes a request of the fields of a line, whatever its format. */
import { isIP } from 'node:net';
import type { RecordedRequest } from '../load-plan.js';
import { toRequestTarget } from '../load-target.js';

export interface ParsedRequest extends RecordedRequest {
  readonly method: string;
  /** The fields of a log's line beside the request and its status. */
  readonly logged?: Logged;
}

export interface Logged {
  /** Since 1970. */
  readonly atMs?: number;
  readonly host?: string;
  readonly client?: string;
  /** False if nginx has answered by itself. */
  readonly hasUpstream?: boolean;
}

/** Why a line is no request. It never quotes the line, which may contain a token. */
export interface Problem {
  readonly problem: string;
}

export type Parsed = ParsedRequest | Problem;

/** The names of each field: nginx's variables, and the keys of ingress-nginx, Caddy, Traefik and vegeta. */
const fieldNames = {
  request: 'request',
  method: 'request_method method http_method verb requestmethod',
  target: 'request_uri requestpath',
  path: 'uri path url document_uri',
  query: 'args query_string request_query query',
  status: 'status downstreamstatus',
  exactTime: 'msec ts startutc',
  time: 'time_local time_iso8601 time timestamp @timestamp',
  host: 'host http_host vhost requesthost',
  client: 'remote_addr remote_ip clienthost',
  further: 'further_fields',
  upstream: 'upstream_addr upstream_status upstream_response_time',
} as const;

export type Field = keyof typeof fieldNames;
export type Fields = Partial<Record<Field, string>>;

const fieldsByName = new Map(
  Object.entries(fieldNames).flatMap(([field, names]) =>
    names.split(' ').map((name) => [name, field as Field]),
  ),
);
export const fieldOf = (name: string): Field | undefined => fieldsByName.get(name);

export const methods =
  'GET|HEAD|OPTIONS|POST|PUT|PATCH|DELETE|PROPFIND|PROPPATCH|REPORT|MKCOL|COPY|MOVE|LOCK|UNLOCK|PURGE';
const knownMethod = new RegExp(`^(?:${methods})$`, 'i');
export const isMethod = (text: string): boolean => knownMethod.test(text);

/** @param isLogged the host of an absolute address tells which site has had the request */
export function toRequest(fields: Fields, isLogged: boolean): Parsed {
  const [, lineMethod, lineTarget] = /^(\S+) (.+?)(?: HTTP\/\d(?:\.\d)?)?$/.exec(fields.request ?? '') ?? [];
  const target = fields.target ?? lineTarget ?? fields.path;
  if (target === undefined)
    return { problem: fields.request === undefined ? 'it has no "path"' : 'its request is not one of HTTP' };
  const method = (fields.method ?? lineMethod ?? 'GET').toUpperCase();
  const status = Number(fields.status);
  if (!isMethod(method)) return { problem: 'its method is not supported' };
  if (status === 101) return { problem: 'it opens a WebSocket' };
  // Only the named servers get requests, whatever host a line names.
  const [origin = '', targetHost] = /^https?:\/\/([^/?]*)\/?/i.exec(target) ?? [];
  const query = target.includes('?') ? '' : (fields.query ?? '').replace(/^[-?]$|^\?/, '');
  const path =
    (origin === '' ? target : `/${target.slice(origin.length)}`) + (query === '' ? '' : `?${query}`);
  if (!path.startsWith('/')) return { problem: 'its path does not begin with /' };
  if (/[\0\ufffd\p{Surrogate}]/u.test(path)) return { problem: 'its path is not text in UTF-8' };
  const logged = toLogged(fields, fields.host ?? (isLogged ? targetHost : undefined));
  return {
    method,
    path: /^[\w/.?&=+,:;@~-]*$/.test(path) ? path : toRequestTarget(path),
    ...(status >= 200 && status < 600 && { statuses: [status] }),
    ...(Object.keys(logged).length > 0 && { logged }),
  };
}

function toLogged({ exactTime, time, client = '', upstream }: Fields, host = ''): Logged {
  const atMs = readTime(exactTime ?? time ?? '');
  return {
    ...(Number.isFinite(atMs) && { atMs }),
    ...(/^\w[\w.-]*(?::\d+)?$/.test(host) && host !== '_' && { host }),
    ...(isIP(client) !== 0 && { client }),
    ...(upstream !== undefined && { hasUpstream: !/^-?$/.test(upstream) }),
  };
}

/** Reads seconds or milliseconds since 1970, ISO 8601, and `05/Jan/2027:10:00:00 +0000`. */
function readTime(text: string): number {
  if (/^\d{10}(?:\.\d+)?$/.test(text)) return Math.round(1_000 * Number(text));
  if (/^\d{13}$/.test(text)) return Number(text);
  const local = text.replace(/^(\d\d)\/([a-z]{3})\/(\d{4}):/i, '$1 $2 $3 ');
  return local !== text || /^\d{4}-\d\d-\d\d[T ]\d/.test(text) ? Date.parse(local) : NaN;
}
