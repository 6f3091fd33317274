import type { PlacedOrder } from './customer-session.js';

/** One line about an order or a transfer. */
export function describePlaced(placed: PlacedOrder): string {
  const { outcome, id, code, detail, totalMinor, servedBy, latencyMs, attempts } = placed;
  const parts = [
    outcome.padEnd(9),
    id ?? '',
    code ?? '',
    detail ?? '',
    totalMinor === undefined ? '' : (totalMinor / 100).toFixed(2),
    servedBy,
    `${latencyMs.toFixed(0)} ms`,
    attempts > 1 ? `(${attempts} attempts)` : '',
  ];
  return parts.filter((part) => part !== '').join('  ');
}
