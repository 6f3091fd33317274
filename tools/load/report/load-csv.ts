import type { LoggedRequest } from '../load-plan.js';
import { attemptCount, errorCount, sorted, type LoadResult } from '../load-result.js';
import { summarizeLatency } from './load-summary.js';

/** One line for each second of the run, with a column for the responses of each back end. */
export function renderCsv({ plan, seconds, backEnds }: LoadResult): string {
  const names = sorted(backEnds).map(([name]) => name);
  const header = [
    ...['second', 'due', 'sent', 'answered', 'errors', 'retries'],
    ...['mean_ms', 'p50_ms', 'p90_ms', 'p95_ms', 'p99_ms', 'p999_ms', 'max_ms'],
    ...names.map((name) => `answers of ${name}`),
    ...(plan.retry === undefined ? [] : ['attempts']),
  ];
  const rows = seconds.map((counts, second) => {
    const { meanMs, p50Ms, p90Ms, p95Ms, p99Ms, p999Ms, maxMs } = summarizeLatency(counts.latency);
    return [
      ...[second, counts.due, counts.sent, counts.latency.count, errorCount(counts), counts.retries],
      ...[meanMs, p50Ms, p90Ms, p95Ms, p99Ms, p999Ms, maxMs],
      ...names.map((name) => counts.backEndCounts[name] ?? 0),
      ...(plan.retry === undefined ? [] : [attemptCount(counts)]),
    ];
  });
  return toLines([header, ...rows]);
}

/** One line for each answered request, so that others can recompute the latencies. */
export function renderLog(log: readonly LoggedRequest[]): string {
  const rows = log.map(({ number, dueMs, sentMs, doneMs }) => [number, dueMs, sentMs, doneMs]);
  return toLines([['number', 'due_ms', 'sent_ms', 'done_ms'], ...rows]);
}

function toLines(rows: readonly (readonly (string | number)[])[]): string {
  return rows.map((row) => `${row.map(cell).join(',')}\n`).join('');
}

/** RFC 4180: text with separators is quoted. */
function cell(value: string | number): string {
  const text = typeof value === 'number' ? String(Math.round(value * 10_000) / 10_000) : value;
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
