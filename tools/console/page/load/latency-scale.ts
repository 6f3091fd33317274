import type { LoadFigures } from '../labs/load/load-figures.js';

type Seconds = LoadFigures['seconds'];
export type Latency = 'p50Ms' | 'p99Ms';

const secondSteps = [1, 2, 5, 10, 20, 30, 60, 120] as const;
const maxSecondTexts = 8;

/** The powers of ten around all latencies, the highest first. They have at least 1, 10 and 100 ms. */
export function decadesOf(...runs: readonly Seconds[]): number[] {
  const levels = runs
    .flat()
    .flatMap((second) => [second?.p50Ms, second?.p99Ms])
    .flatMap((ms) => (ms ? [Math.log10(ms)] : []));
  const top = Math.ceil(Math.max(2, ...levels));
  const bottom = Math.floor(Math.min(0, ...levels));
  return Array.from({ length: top - bottom + 1 }, (_, index) => top - index);
}

/** Path of an SVG: a second is one unit, and so is a decade. A second without a response is a gap. */
export function latencyPath(seconds: Seconds, of: Latency, topDecade: number): string {
  return seconds
    .map((second, index) => {
      const ms = second?.[of];
      if (!ms) return '';
      return `${seconds[index - 1]?.[of] ? 'L' : 'M'}${index + 0.5} ${topDecade - Math.log10(ms)}`;
    })
    .join('');
}

/** The seconds that have a text below the chart. */
export function labelledSeconds(length: number): number[] {
  const step = secondSteps.find((one) => length / one <= maxSecondTexts) ?? 120;
  return Array.from({ length: Math.ceil(length / step) }, (_, index) => index * step);
}
