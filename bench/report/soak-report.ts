import { formatDuration } from '#input/duration.js';
import type { SoakResult, SoakSample } from '../soak/soak-result.js';
import { median } from '#load/median.js';
import { gridOf, type Grid, type Table } from './section.js';

/** Deletions and garbage collections make single samples jump. */
const samplesPerRow = 8;

function soakGrid({ samples }: SoakResult): Grid {
  const typical = (last: SoakSample, read: (sample: SoakSample) => number): number =>
    median(
      samples
        .slice(0, samples.indexOf(last) + 1)
        .slice(-samplesPerRow)
        .map(read),
    );
  const rowsIn = (table: string) => (last: SoakSample) =>
    typical(last, ({ tables }) => tables[table]?.rows ?? 0).toFixed(0);
  const lastOfEachRow = samples.filter((_, index) => (index + 1) % samplesPerRow === 0);
  return gridOf(lastOfEachRow, {
    minute: ({ atMs }) => (atMs / 60_000).toFixed(1),
    orders: ({ orders }) => orders,
    'log rows': rowsIn('log'),
    fences: rowsIn('fence'),
    '3PC rows': rowsIn('three_phase'),
    'working tables, MB': (last) => typical(last, ({ tables }) => megabytes(tables, 'bytes')).toFixed(1),
    'heaps, MB': (last) => typical(last, ({ memory }) => megabytes(memory, 'heapBytes')).toFixed(0),
    'resident, MB': (last) => typical(last, ({ memory }) => megabytes(memory, 'residentBytes')).toFixed(0),
  });
}

function describeSoak({ stage, retentionMs, restarted, violated }: SoakResult): string {
  return [
    `Stage ${stage}, with a retention of ${formatDuration(retentionMs)}.`,
    `Sizes are sums over all services, and medians of ${samplesPerRow} samples.`,
    restarted.length === 0 ? 'No process was restarted.' : `Restarted: ${restarted.join(', ')}.`,
    violated.length === 0
      ? 'All invariants held at the end.'
      : `Violated at the end: ${violated.join('; ')}.`,
  ].join(' ');
}

function megabytes<Key extends string>(
  parts: Readonly<Record<string, Record<Key, number>>>,
  key: Key,
): number {
  return Object.values(parts).reduce((sum, part) => sum + part[key], 0) / 1e6;
}

export function soakTable(result: SoakResult): Table {
  const method = `Steady orders with all five protocols, to see whether tables or memory grow. ${describeSoak(result)}`;
  return { method, ...soakGrid(result) };
}
