import { formatOffset } from '#input/clock-offset.js';
import type { ListedDisturbance } from './disturbance.js';

/** For example `slow 200 ms 50%`. */
export function describeDisturbance({
  verb,
  byMs,
  share = 1,
  from,
}: Pick<ListedDisturbance, 'verb' | 'byMs' | 'share' | 'from'>): string {
  if (verb === 'clock') return `clock ${formatOffset(byMs ?? 0)}`;
  const links = from === undefined ? [] : [`from ${from.join(', ')}`];
  const percent = share < 1 ? [`${Number((share * 100).toFixed(2))}%`] : [];
  return [verb, ...(byMs === undefined ? [] : [`${byMs} ms`]), ...percent, ...links].join(' ');
}
