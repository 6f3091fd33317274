import { formatDuration } from '#input/duration.js';
import { defaultLimitMs } from './latency.js';
import type { Figure } from './catalogue.js';

/** Names a figure in reports: `share of inventory-2 during 5s-15s`. */
export function keyOf({ figure, of, scenario, during, limit }: Figure): string {
  return [
    figure,
    ...(limit === undefined ? [] : [`over ${formatTime(limit)}`]),
    ...(of === undefined ? [] : [`of ${of}`]),
    ...(scenario === undefined ? [] : [`(${scenario.join(', ')})`]),
    ...(during === undefined ? [] : [`during ${formatTime(during.fromMs)}-${formatTime(during.toMs)}`]),
  ].join(' ');
}

/** Names a figure for a reader: `Share of inventory-2, 5 to 15 s`. */
export function labelOf(title: string, { figure, of, scenario, during, limit }: Figure): string {
  const what = [
    figure === 'slow-share' ? `${title} than ${limit ?? defaultLimitMs} ms or failed` : title,
    ...(of === undefined ? [] : [`of ${of}`]),
    ...(scenario === undefined ? [] : [`(${scenario.join(', ')})`]),
  ];
  return (
    what.join(' ') + (during === undefined ? '' : `, ${during.fromMs / 1_000} to ${during.toMs / 1_000} s`)
  );
}

/** A time of the timeline: `0s`, `200ms`, `4.5s`. */
export function formatTime(ms: number): string {
  return ms > 0 && ms < 1_000 ? formatDuration(ms) : `${ms / 1_000}s`;
}
