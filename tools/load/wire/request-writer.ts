import {
  authorityOf,
  chosen,
  forwardedAddress,
  isSafeMethod,
  type LoadPlan,
  type RecordedRequest,
  type RequestKind,
} from '../load-plan.js';
import type { RetryPolicy } from '../retry-policy.js';
import type { TimedRequest } from './timed-request.js';

interface Target {
  readonly host: string;
  readonly port: number;
  readonly hostName?: string;
  readonly tls?: LoadPlan['tls'];
  readonly otherPorts?: readonly number[];
  readonly kinds: readonly RequestKind[];
  readonly clients: number;
  readonly clientHeaders?: readonly string[];
  readonly keyPrefix: string;
  readonly retry?: RetryPolicy | undefined;
}

/** Formats requests for the network. Constant parts are formatted once. */
export class RequestWriter {
  private readonly heads: readonly (readonly string[])[];
  private readonly payloads: readonly (readonly string[])[];
  private readonly hostLines: readonly string[];
  private readonly clientLines: readonly string[];

  constructor(private readonly target: Target) {
    this.heads = target.kinds.map(({ method, paths, headers = [] }) => {
      const hasAgent = headers.some((line) => /^user-agent:/i.test(line));
      const lines = [...(hasAgent ? [] : ['User-Agent: tristate']), ...headers];
      return paths.map((path) => [`${method} ${path} HTTP/1.1`, ...lines, ''].join('\r\n'));
    });
    this.hostLines = [target.port, ...(target.otherPorts ?? [])].map(
      (port) => `Host: ${authorityOf({ ...target, port })}\r\n`,
    );
    this.payloads = target.kinds.map(({ bodies = [] }) =>
      // Decoded as latin1, the bytes of UTF-8 stay unchanged.
      bodies.map(
        (body) =>
          `\r\nContent-Type: application/json\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n` +
          Buffer.from(body, 'utf8').toString('latin1'),
      ),
    );
    this.clientLines = Array.from({ length: target.clients }, (_, client) => linesOfClient(target, client));
  }

  /** Must be written as latin1. */
  render({ kind, client, choice, number, earlier }: TimedRequest): string {
    const { hostLines, clientLines } = this;
    const hostLine = hostLines[client % hostLines.length] ?? '';
    const line = clientLines[client] ?? '';
    const ofKind = this.target.kinds[kind];
    const recorded = ofKind?.recorded && chosen(ofKind.recorded, choice);
    if (ofKind && recorded) return renderRecorded(ofKind, recorded, `${hostLine}${line}User-Agent: tristate`);
    const heads = this.heads[kind] ?? [];
    const order = ofKind?.pathOrder;
    const turn = order === 'by-client' ? client : number;
    const requestLine = (order === undefined ? chosen(heads, choice) : heads[turn % heads.length]) ?? '';
    const head = requestLine + hostLine;
    const payloads = this.payloads[kind];
    if (payloads === undefined || payloads.length === 0) return `${head}${line}\r\n`;
    const { keyPrefix, retry } = this.target;
    const key = keyOfAttempt(keyPrefix, number, earlier.length + 1, retry);
    return `${head}${line}Idempotency-Key: ${key}${chosen(payloads, choice) ?? ''}`;
  }
}

/** The idempotency key that an attempt of an order sends. @param attempt counted from 1 */
export function keyOfAttempt(
  keyPrefix: string,
  number: number,
  attempt: number,
  retry: RetryPolicy | undefined,
): string {
  return `${keyPrefix}-${number}${retry?.key === 'new' && attempt > 1 ? `.${attempt}` : ''}`;
}

/** The request that has sent an idempotency key: the same for all its attempts, and with its number in its run. */
export function requestOfKey(key: string): { readonly id: string; readonly number: number } {
  const [id = ''] = key.split('.');
  return { id, number: Number(id.split('-').at(-1)) };
}

/** A client names its address even if it has bound one: a tunnel or a container's published port hides that. */
function linesOfClient({ clients, clientHeaders = [] }: Target, client: number): string {
  const own = clientHeaders.length === 0 ? '' : `${clientHeaders[client % clientHeaders.length]}\r\n`;
  if (clients === 1 || own.startsWith('X-Forwarded-For:')) return own;
  return `${own}X-Forwarded-For: ${forwardedAddress(client)}\r\n`;
}

/** The request's own headers replace the `defaults` of the same name. */
function renderRecorded(
  { method, headers: common = [] }: RequestKind,
  { path, headers = [], body = '' }: RecordedRequest,
  defaults: string,
): string {
  const own = [...common, ...headers];
  const nameOf = (line: string): string => line.slice(0, line.indexOf(':')).toLowerCase();
  const names = ['', ...own.map(nameOf)];
  const added = defaults.split('\r\n').filter((line) => !names.includes(nameOf(line)));
  const length = body === '' && isSafeMethod(method) ? [] : [`Content-Length: ${Buffer.byteLength(body)}`];
  const bytes = Buffer.from(body, 'utf8').toString('latin1');
  return [`${method} ${path} HTTP/1.1`, ...added, ...own, ...length, '', bytes].join('\r\n');
}
