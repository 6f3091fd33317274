import type { Exchange, History } from '../history.js';

/** A wrong answer. */
export interface Violation {
  readonly rule:
    | 'wrong-amount'
    | 'wrong-status'
    | 'outcome-changed'
    | 'key-used-twice'
    | 'wrong-contents'
    | 'false-refusal'
    | 'internal-error';
  readonly text: string;
  /** The few requests that show the violation. */
  readonly exchanges: readonly Exchange[];
}

/** Returns the violation with its requests, and with the faults and other events of their time, in the order of time. */
export function describeViolation({ rule, text, exchanges }: Violation, { events }: History): string {
  const fromMs = Math.min(...exchanges.map(({ startedAtMs }) => startedAtMs));
  const untilMs = Math.max(...exchanges.map(({ endedAtMs }) => endedAtMs));
  const overlapping = events.filter((event) => event.startedAtMs < untilMs && event.endedAtMs > fromMs);
  const lines = [
    ...[...new Set(exchanges)].map((exchange) => ({ ...exchange, line: describeExchange(exchange) })),
    ...overlapping.map((event) => {
      const { startedAtMs, endedAtMs, kind, ...details } = event;
      return { startedAtMs, endedAtMs, line: `[${[kind, ...Object.values(details)].join(' ')}]` };
    }),
  ].sort((one, other) => one.startedAtMs - other.startedAtMs);
  const seconds = (atMs: number): string => ((atMs - fromMs) / 1_000).toFixed(3).padStart(7);
  const rows = lines.map(
    ({ startedAtMs, endedAtMs, line }) => `${seconds(startedAtMs)} to ${seconds(endedAtMs)} s  ${line}`,
  );
  return [`${rule}: ${text}`, ...rows].join('\n');
}

function describeExchange(exchange: Exchange): string {
  const { method, path, key, consistency, body, sentToken, status, code, answer, servedBy, readFrom } =
    exchange;
  const request = [method, path, body && JSON.stringify(body), key && `key ${key.slice(0, 8)}`, consistency];
  const shown = ['status', 'balanceMinor', 'available']
    .filter((field) => status < 300 && answer[field] !== undefined)
    .map((field) => `${field} ${String(answer[field])}`);
  const source = [servedBy, readFrom].filter(Boolean).join(', ');
  const response = [status === 0 ? 'no response' : status, code, ...shown, source && `(${source})`];
  return [...request, sentToken && 'with token', '→', ...response].filter(Boolean).join(' ');
}
