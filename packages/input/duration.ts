import { toHalfWidth } from './half-width.js';

const microsecondsOf = { µs: 1, ms: 1e3, s: 1e6, m: 60e6, h: 3_600e6, d: 86_400e6 } as const;
export type DurationUnit = keyof typeof microsecondsOf;

const spellings: readonly (readonly [DurationUnit, RegExp])[] = [
  ['µs', /^(?:[uμ]s|microseconds?)$/],
  ['ms', /^(?:ms|msecs?|millis|milliseconds?)$/],
  ['s', /^(?:s|secs?|seconds?)$/],
  ['m', /^(?:m|mins?|minutes?)$/],
  ['h', /^(?:h|hrs?|hours?)$/],
  ['d', /^(?:d|days?)$/],
];

export function isDurationUnit(unit: string | undefined): unit is DurationUnit {
  return unit !== undefined && Object.hasOwn(microsecondsOf, unit);
}

/**
 * Reads a duration such as `500ms`, `1.5s`, `2 min`, `1h30m` or `7d`, and returns it in `unit`. A bare number is in
 * that unit already. Returns undefined for any other text.
 */
export function parseDuration(text: string, unit: DurationUnit = 'ms'): number | undefined {
  const plain = toHalfWidth(text).replaceAll('µ', 'μ').trim().toLowerCase();
  if (/^(?:\d+(?:\.\d+)?|\.\d+)$/.test(plain)) return Number(plain);
  let microseconds = 0;
  let readLength = 0;
  for (const [part, amount, word = ''] of plain.matchAll(/(\d+(?:\.\d+)?|\.\d+) *([a-zμ]+) */gy)) {
    const [partUnit] = spellings.find(([, spelling]) => spelling.test(word)) ?? [];
    if (partUnit === undefined) return undefined;
    microseconds += Number(amount) * microsecondsOf[partUnit];
    readLength += part.length;
  }
  if (readLength === 0 || readLength < plain.length) return undefined;
  // Drops the error of binary fractions, so that 4.1m is a whole number of milliseconds.
  return Number((microseconds / microsecondsOf[unit]).toPrecision(15));
}

/** Writes a duration in the largest unit that gives a whole number: 90000 ms is `90s`. */
export function formatDuration(amount: number, unit: DurationUnit = 'ms'): string {
  const microseconds = amount * microsecondsOf[unit];
  const fit = Object.entries(microsecondsOf).findLast(([, size]) => microseconds % size === 0);
  return amount === 0 || fit === undefined ? `${amount}${unit}` : `${microseconds / fit[1]}${fit[0]}`;
}
