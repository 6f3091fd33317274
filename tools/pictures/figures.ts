export function whole(value: number): string {
  return Math.round(value).toLocaleString('en');
}

/** `480 no-synchronous-replica, 2 pending`, or 0. */
export function renderCounts(counts: Readonly<Record<string, number>>): string {
  const parts = Object.entries(counts).map(([reason, count]) => `${whole(count)} ${reason}`);
  return parts.join(', ') || '0';
}

export function tenth(value: number): string {
  return value.toLocaleString('en', { minimumFractionDigits: 1, maximumFractionDigits: 1 });
}
