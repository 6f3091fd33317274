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

/** A time of the timeline: `0s`, `200ms`, `4.5s`. */
export function formatTime(ms: number): string {
  return ms > 0 && ms < 1_000 ? formatDuration(ms) : `${ms / 1_000}s`;
}
