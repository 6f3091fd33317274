import { formatDuration } from '#input/duration.js';
import type { SoakResult, SoakSample } from '../soak/soak-result.js';
import { median } from '#load/median.js';
import type { Table } from './section.js';

/** Deletions and garbage collections make single samples jump. */
const samplesPerRow = 8;

export const soakHeader = [
  'minute',
  'orders',
  'log rows',
  'fences',
  '3PC rows',
  'working tables, MB',
  'heaps, MB',
  'resident, MB',
];

export function soakRows({ samples }: SoakResult): string[][] {
  return samples.flatMap(({ atMs, orders }, index) => {
    if ((index + 1) % samplesPerRow !== 0) return [];
    const typical = (read: (sample: SoakSample) => number): number =>
      median(samples.slice(index + 1 - samplesPerRow, index + 1).map(read));
    const row = [
      (atMs / 60_000).toFixed(1),
      String(orders),
      ...['log', 'fence', 'three_phase'].map((name) =>
        typical(({ tables }) => tables[name]?.rows ?? 0).toFixed(0),
      ),
      typical(({ tables }) => megabytes(tables, 'bytes')).toFixed(1),
      typical(({ memory }) => megabytes(memory, 'heapBytes')).toFixed(0),
      typical(({ memory }) => megabytes(memory, 'residentBytes')).toFixed(0),
    ];
    return [row];
  });
}

export function describeSoak({ stage, retentionMs, restarted, violated }: SoakResult): string {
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
  return { method, columns: soakHeader, rows: soakRows(result) };
}
