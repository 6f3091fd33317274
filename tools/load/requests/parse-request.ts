/** Reads one line of an access log, of a list of paths, or of JSON lines. */
import type { RecordedRequest } from '../load-plan.js';
import { toRequestTarget } from '../load-target.js';
import { findHeaderProblem, isSetByConnection, maxHeaders } from '../request-headers.js';

export interface ParsedRequest extends RecordedRequest {
  readonly method: string;
}

/** Why a line is no request. It never quotes the line, which may contain a token. */
export interface Problem {
  readonly problem: string;
}

const methods =
  'GET|HEAD|OPTIONS|POST|PUT|PATCH|DELETE|PROPFIND|PROPPATCH|REPORT|MKCOL|COPY|MOVE|LOCK|UNLOCK|PURGE';
const knownMethod = new RegExp(`^(?:${methods})$`);
/** `"$request" $status` anywhere in the line, as in the common and combined formats and most of their extensions. */
const logged =
  /(?:^|[\s"|=:])([A-Z]+) (\S[^"]*?) HTTP\/\d(?:\.\d)?(?:"?[\s|,]+(?:status[=:])?"?([1-5]\d\d)\b)?/;
const listed = new RegExp(`^(?:(${methods})\\s+)?((?:/|https?://).*)$`, 'i');
/** Such a line names its request too, but the error log has only the requests that went wrong. */
const errorLogged = /^[\d/]{10} [\d:]{8} \[[a-z]+\] \d+#/;
/** nginx accepts a request line and each header of up to 8 KiB. */
const maxLineLength = 24_000;
const noRequest = {
  problem: 'it is not a line of an access log, a path that begins with /, or a JSON object',
};

/** Returns undefined for an empty line and a comment. */
export function parseRequest(typed: string): ParsedRequest | Problem | undefined {
  const line = typed.trim();
  if (line === '' || /^(?:#|\/\/\s|```)/.test(line)) return undefined;
  if (line.startsWith('{')) return parseJson(line);
  if (/^\[\s*(?:\{|$)/.test(line))
    return { problem: 'it begins a JSON array. Write one object on each line, as `jq -c ".[]"` does' };
  if (line.length > maxLineLength) return { problem: `it has more than ${maxLineLength} characters` };
  if (errorLogged.test(line)) return { problem: "it is a line of nginx's error log. Use the access log" };
  const [, method, target, status] =
    logged.exec(line) ??
    listed.exec(
      line
        .replace(/\s#.*/, '')
        .trim()
        .replace(/^"(.*)"$/, '$1'),
    ) ??
    [];
  return target === undefined ? noRequest : toRequest(method ?? 'GET', target, status);
}

function toRequest(typedMethod: string, target: string, typedStatus: unknown): ParsedRequest | Problem {
  const method = typedMethod.toUpperCase();
  const status = Number(typedStatus);
  if (!knownMethod.test(method)) return { problem: 'its method is not supported' };
  if (status === 101) return { problem: 'it opens a WebSocket' };
  // Only the named servers get requests, whatever host a line names.
  const path = target.replace(/^https?:\/\/[^/?]*\/?/i, '/');
  if (!path.startsWith('/')) return { problem: 'its path does not begin with /' };
  if (/[\0\ufffd\p{Surrogate}]/u.test(path)) return { problem: 'its path is not text in UTF-8' };
  // nginx logs a byte as \xE4.
  const encoded = /^[\w/.?&=+,:;@~-]*$/.test(path)
    ? path
    : toRequestTarget(path.replace(/\\x(?=[\da-f]{2})/gi, '%'));
  return { method, path: encoded, ...(status >= 200 && { statuses: [status] }) };
}

function parseJson(line: string): ParsedRequest | Problem | undefined {
  let fields: Record<string, unknown>;
  try {
    fields = JSON.parse(line) as Record<string, unknown>;
  } catch {
    return { problem: 'it is not valid JSON. Write one whole object on each line' };
  }
  const entries = new Map(Object.entries(fields).map(([name, value]) => [name.trim().toLowerCase(), value]));
  const text = (...names: string[]): string | undefined =>
    names
      .map((name) => entries.get(name))
      .find((value): value is string => typeof value === 'string' && value !== '');
  // Docker wraps each line of a container's output.
  const wrapped = text('log');
  if (wrapped !== undefined) return parseRequest(wrapped);
  // The further names are nginx's variables, which are the usual keys of an access log in JSON.
  const [, loggedMethod, loggedTarget] = logged.exec(text('request')?.slice(0, maxLineLength) ?? '') ?? [];
  const target = text('request_uri') ?? loggedTarget ?? text('path', 'url', 'uri');
  if (target === undefined) return { problem: 'it has no "path"' };
  const query = target.includes('?') ? undefined : text('args', 'query_string')?.replace(/^-$/, '');
  // A log may have the method under any key, and a write must not count as a GET.
  const method =
    text('method', 'request_method') ??
    loggedMethod ??
    [...entries.keys()].map((name) => text(name)).find((value = '') => knownMethod.test(value.toUpperCase()));
  const body = entries.get('body') ?? undefined;
  if (method === undefined && body !== undefined) return { problem: 'it has a "body", but no "method"' };
  const request = toRequest(
    method?.trim() ?? 'GET',
    target.trim() + (query ? `?${query}` : ''),
    entries.get('status'),
  );
  const headers = readHeaders(entries.get('headers') ?? {});
  if ('problem' in request) return request;
  if ('problem' in headers) return headers;
  if (body === undefined || typeof body === 'string') return { ...request, headers, ...(body && { body }) };
  const type = headers.some((header) => /^content-type:/i.test(header))
    ? []
    : ['Content-Type: application/json'];
  return { ...request, headers: [...headers, ...type], body: JSON.stringify(body) };
}

function readHeaders(headers: unknown): string[] | Problem {
  const shape = {
    problem: `its "headers" must be an object of at most ${maxHeaders} names with their values`,
  };
  if (typeof headers !== 'object' || Array.isArray(headers)) return shape;
  const entries = Object.entries(headers as Record<string, unknown>).filter(
    ([name]) => !isSetByConnection(name),
  );
  if (entries.length > maxHeaders) return shape;
  const lines: string[] = [];
  for (const [name, given] of entries)
    for (const value of [given].flat()) {
      if (typeof value === 'object') return shape;
      const written = typeof value === 'string' ? value : JSON.stringify(value);
      if (findHeaderProblem(name, written, 'all') !== undefined)
        return {
          problem: 'a header has an invalid name, or a value that is not one line of printable ASCII',
        };
      lines.push(`${name}: ${written}`);
    }
  return lines;
}
