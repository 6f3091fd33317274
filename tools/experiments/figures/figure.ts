import { formatDuration } from '#input/duration.js';
import type { Scenario } from '#load/scenarios.js';
import type { FigureName } from './catalogue.js';

export interface TimeWindow {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A figure of the catalogue, and the requests that it counts. */
export interface Figure {
  readonly figure: FigureName;
  readonly of?: string | undefined;
  readonly scenario?: readonly Scenario[] | undefined;
  readonly during?: TimeWindow | undefined;
}

/** Names a figure in reports: `share of inventory-2 during 5s-15s`. */
export function keyOf({ figure, of, scenario, during }: Figure): string {
  return [
    figure,
    ...(of === undefined ? [] : [`of ${of}`]),
    ...(scenario === undefined ? [] : [`(${scenario.join(', ')})`]),
    ...(during === undefined ? [] : [`during ${formatTime(during.fromMs)}-${formatTime(during.toMs)}`]),
  ].join(' ');
}

/** Names a figure for a reader: `Share of inventory-2, 5 to 15 s`. */
export function labelOf(title: string, { of, scenario, during }: Figure): string {
  const what = [
    title,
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
