import { duration, wholeNumber } from '#cli/options.js';
import type { DurationUnit } from '#input/duration.js';

/** Reads a duration that is a whole number of its unit, since wrk and pgbench accept no fractions. */
export function wholeDuration(min: number, max: number, unit: DurationUnit = 's'): (text: string) => number {
  return (text) => wholeNumber(min, max)(String(duration(min, max, unit)(text)));
}
