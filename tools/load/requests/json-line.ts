/** Reads a JSON line: a request that a user has written, a target of vegeta, or an entry of an access log. */
import { isUtf8 } from 'node:buffer';
import { findHeaderProblem, isSetByConnection, maxHeaders } from '../request-headers.js';
import { fieldOf, isMethod, toRequest, type Fields, type Parsed, type Problem } from './parse-request.js';

const maxNamedKeys = 40;

/** @param unused receives the keys that have no meaning here */
export function parseJsonLine(line: string, unused: Set<string>): Parsed {
  let object: object;
  try {
    object = JSON.parse(line) as object;
  } catch {
    return { problem: 'it is not valid JSON. Write one whole object on each line' };
  }
  const entries = new Map<string, unknown>();
  for (const [typed, value] of Object.entries(object) as [string, unknown][]) {
    const key = typed.trim().toLowerCase();
    // Caddy nests its request.
    if (key === 'request' && typeof value === 'object' && value !== null)
      for (const [inner, part] of Object.entries(value)) entries.set(`request.${inner}`, part);
    else if (value !== null) entries.set(key, value);
  }
  const fields: Fields = {};
  let namesMethod = false;
  for (const [key, value] of entries) {
    const field = fieldOf(key.replace(/^request\./, ''));
    if (field !== undefined && typeof value !== 'object')
      fields[field] ??= `${value as string | number}`.trim();
    else if (!['headers', 'header', 'body'].includes(key)) {
      namesMethod ||= typeof value === 'string' && isMethod(value);
      if (unused.size < maxNamedKeys) unused.add(/^[\w.@-]{1,32}$/.test(key) ? key : '…');
    }
  }
  // A write must not count as a GET.
  if ((fields.method ?? fields.request) === undefined && (namesMethod || entries.has('body')))
    return { problem: 'it has no "method". Give --log-format if another key has it' };
  const request = toRequest(fields, entries.has('status'));
  const headers = readHeaders(entries.get('headers') ?? entries.get('header') ?? {});
  const body = readBody(entries);
  if ('problem' in request) return request;
  if ('problem' in headers) return headers;
  if (typeof body !== 'string') return body;
  const isJson = typeof (entries.get('body') ?? '') !== 'string';
  const type =
    isJson && !headers.some((one) => /^content-type:/i.test(one)) ? ['Content-Type: application/json'] : [];
  return { ...request, headers: [...headers, ...type], ...(body !== '' && { body }) };
}

function readBody(entries: ReadonlyMap<string, unknown>): string | Problem {
  const body = entries.get('body') ?? '';
  if (typeof body !== 'string') return JSON.stringify(body);
  // vegeta has `url` and `header` where our lines have `path` and `headers`, and its body is in base64.
  const bytes = Buffer.from(body, 'base64');
  if (!entries.has('url') || entries.has('headers') || bytes.toString('base64') !== body) return body;
  return isUtf8(bytes) ? bytes.toString() : { problem: 'its "body" in base64 is not text in UTF-8' };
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
