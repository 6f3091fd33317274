import { Failure } from '#client/failure.js';
import { maskedValue } from '#input/masked-value.js';

/** Values by the name of their header. */
export type RequestHeaders = Readonly<Record<string, string>>;

/** The reserved headers that a user may set, because this load has no customers. `all`: except those of the connection. */
type Allowed = readonly 'authorization'[] | 'all';

export const maxHeaders = 32;
/** nginx rejects a longer line. */
const maxLineLength = 8_000;
/** RFC 9110, sections 5.6.2 and 5.5, without the obsolete bytes above ASCII. */
const validName = /^[\w!#$%&'*+.^`|~-]+$/;
const validValue = /^[\t\x20-\x7e]*$/;

const framing = 'the load tester controls its connections and the framing of its messages';
/** Why a user cannot set a header, by its name in lower case. */
const reservedHeaders = new Map([
  ['host', 'it is the address of the target'],
  ['authorization', 'each client sends the token of its own customer'],
  ['idempotency-key', 'each order has a key of its own'],
  ['x-forwarded-for', 'each client has an address of its own'],
  ['content-type', 'the load tester writes the bodies'],
  ['connection', framing],
  ['content-length', framing],
  ['expect', framing],
  ['keep-alive', framing],
  ['te', framing],
  ['trailer', framing],
  ['transfer-encoding', framing],
  ['upgrade', framing],
]);

export function isSetByConnection(name: string): boolean {
  return reservedHeaders.get(name.toLowerCase()) === framing;
}

/** Quotes a mistyped header up to the end of its first word, because the rest can be a credential. */
function quoteStart(text: string): string {
  return JSON.stringify(text.replace(/^(\s*[\w-]{0,24})(?:[\s=].*|(?<=[\w-]{24}).+)$/s, '$1…'));
}

/** Why the load tester cannot send a header, as a sentence; undefined if it can. */
export function findHeaderProblem(name: string, value: string, allowed: Allowed = []): string | undefined {
  if (!validName.test(name))
    return `${quoteStart(name)} is not the name of a header. Use letters, digits and hyphens.`;
  const isAllowed =
    allowed === 'all' ? !isSetByConnection(name) : allowed.some((one) => one === name.toLowerCase());
  const reason = isAllowed ? undefined : reservedHeaders.get(name.toLowerCase());
  if (reason !== undefined) return `The header ${name} cannot be set: ${reason}.`;
  if (value === maskedValue) return `The header ${name} is masked, as in a report. Write its real value.`;
  if (!validValue.test(value))
    return `The value of the header ${name} must be one line of printable ASCII characters.`;
  if (name.length + value.length > maxLineLength)
    return `The header ${name} is longer than ${maxLineLength} characters.`;
  return undefined;
}

/** Reads lines such as `X-Tenant: blue`. @throws Failure if a header is invalid, reserved or given twice */
export function parseHeaders(lines: readonly string[], allowed?: Allowed): RequestHeaders {
  const entries = lines.map((line): [string, string] => {
    const colon = line.indexOf(':');
    if (colon === -1)
      throw new Failure(`${quoteStart(line)} is not a header. Write it as in 'X-Tenant: blue'.`);
    return [line.slice(0, colon).trim(), line.slice(colon + 1).trim()];
  });
  requireValid(entries, allowed);
  return Object.fromEntries(entries);
}

/**
 * The lines for `RequestKind.headers`.
 *
 * @param consistency value of X-Consistency
 * @throws Failure if a header is invalid, reserved or given twice
 */
export function toHeaderLines(
  headers: RequestHeaders = {},
  consistency?: string,
  allowed?: Allowed,
): string[] {
  const entries = Object.entries(headers);
  if (consistency !== undefined) entries.push(['X-Consistency', consistency]);
  requireValid(entries, allowed);
  return entries.map(([name, value]) => `${name}: ${value}`);
}

function requireValid(entries: readonly (readonly [string, string])[], allowed?: Allowed): void {
  if (entries.length > maxHeaders) throw new Failure(`A load can have at most ${maxHeaders} headers.`);
  const seen = new Set<string>();
  for (const [name, value] of entries) {
    const problem = findHeaderProblem(name, value, allowed);
    if (problem !== undefined) throw new Failure(problem);
    if (seen.has(name.toLowerCase())) throw new Failure(`The header ${name} is set twice.`);
    seen.add(name.toLowerCase());
  }
}
