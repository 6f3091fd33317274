import { formatDuration, parseDuration } from './duration.js';

/** Reads a duration with its unit and an optional sign, such as `-30s` or `+8h`, in milliseconds. */
export function parseOffset(text: string): number | undefined {
  const [, sign = '', amount = ''] = /^(\+|\p{Dash})? *(.*)$/su.exec(text.normalize('NFKC').trim()) ?? [];
  const ms = Number.isNaN(Number(amount)) ? parseDuration(amount) : undefined;
  return ms === undefined ? undefined : Math.round(ms) * (sign === '' || sign === '+' ? 1 : -1);
}

/** Always with its sign: `-30s`, `+8h`, `+1.5s`. */
export function formatOffset(ms: number): string {
  const size = Math.abs(ms);
  const text = size > 1_000 && size % 1_000 !== 0 ? `${size / 1_000}s` : formatDuration(size);
  return `${ms < 0 ? '-' : '+'}${text}`;
}
