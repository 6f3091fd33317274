const statusLine = /^HTTP\/1\.\d [1-9]\d\d(?:[ \t\r\n]|$)/;
/** A field that continues on the next line (RFC 9112, section 5.2). */
const lineFolding = /\r?\n[ \t]+/g;
const closeOption = /(?:^|,)\s*close\s*(?:,|$)/i;
const keepAliveOption = /(?:^|,)\s*keep-alive\s*(?:,|$)/i;
const endsWithChunked = /(?:^|,)\s*chunked[\s,]*$/i;
/** Statuses that reject a request for now. A 202 has Retry-After too, and is no rejection. */
const rejecting = new Set([429, 503]);
/** Longer than any run, and short enough for a timer. */
const maxRetryAfterMs = 86_400_000;

export interface ResponseHead {
  readonly status: number;
  /** The connection must not be used after this response. */
  readonly closes: boolean;
  /** Process that responded, from X-Served-By or the plan's `groupHeader`; empty without the header. */
  readonly servedBy: string;
  /** How long a rejected client should wait; 0 for all others. */
  readonly retryAfterMs: number;
  /** The shop's error code, from the body. */
  readonly code?: string;
  /** The order that was confirmed or is pending, from Location. */
  readonly orderId?: string;
  /** X-Session of a confirmed order. It shows the epoch of the primary that has written it. */
  readonly session?: string;
}

/** How the end of a body is found: by its length in bytes, by its last chunk, or by the end of the connection. */
export type Framing = number | 'chunked' | 'until-close';

/** Returns the pattern of the fields that the load tester needs. */
export function neededFields(groupHeader: string): RegExp {
  return new RegExp(
    `\\n(content-length|transfer-encoding|connection|${groupHeader}|retry-after):([^\\r\\n]*)`,
    'gi',
  );
}

/**
 * Reads the status line and the needed fields.
 *
 * @param neededField the result of `neededFields(groupHeader)`
 * @throws Error if they are invalid
 */
export function parseHead(
  text: string,
  neededField: RegExp,
  groupHeader: string,
): { head: ResponseHead; framing: Framing } {
  if (!statusLine.test(text)) throw new Error('The response has no status line of HTTP/1');
  const status = Number(text.slice(9, 12));
  if (status === 101) throw new Error('The server switched protocols without being asked');
  const fields = readFields(text.replace(lineFolding, ' '), neededField);
  const coding = fields.get('transfer-encoding');
  const length = fields.get('content-length');
  const connection = fields.get('connection') ?? '';
  const framing = framingOf(status, coding, length);
  const isHttp10 = text[7] === '0';
  // RFC 9112, sections 9.3 and 6.1. After contradictory framing, the start of the next response is in doubt.
  const closes =
    framing === 'until-close' ||
    closeOption.test(connection) ||
    (isHttp10 && !keepAliveOption.test(connection)) ||
    (coding !== undefined && (isHttp10 || length !== undefined));
  const retryAfterMs = rejecting.has(status) ? readRetryAfter(fields.get('retry-after') ?? '0') : 0;
  return { head: { status, closes, servedBy: fields.get(groupHeader) ?? '', retryAfterMs }, framing };
}

/** Repeated fields form one list (RFC 9110, section 5.3). */
function readFields(text: string, neededField: RegExp): Map<string, string> {
  const fields = new Map<string, string>();
  for (let match = neededField.exec(text); match !== null; match = neededField.exec(text)) {
    const name = (match[1] ?? '').toLowerCase();
    const value = (match[2] ?? '').trim();
    const earlier = fields.get(name);
    fields.set(name, earlier === undefined ? value : `${earlier}, ${value}`);
  }
  return fields;
}

/** The rules of RFC 9112, section 6.3, in their order. */
function framingOf(status: number, coding: string | undefined, length: string | undefined): Framing {
  if (status < 200 || status === 204 || status === 304) return 0;
  if (coding !== undefined) return endsWithChunked.test(coding) ? 'chunked' : 'until-close';
  if (length === undefined) return 'until-close';
  if (!/^(\d+)(?:\s*,\s*\1)*$/.test(length)) throw new Error(`Invalid Content-Length: "${length}"`);
  return Number.parseInt(length, 10);
}

/** Seconds or a date, which is always in GMT (RFC 9110, sections 10.2.3 and 5.6.7). */
function readRetryAfter(value: string): number {
  const waitMs = /^\d+$/.test(value)
    ? 1_000 * Number(value)
    : Date.parse(value.replace(/(?: GMT)?$/, ' GMT')) - Date.now();
  return waitMs > 0 ? Math.min(waitMs, maxRetryAfterMs) : 0;
}
