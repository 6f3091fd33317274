import type { Evolution } from '#contract/console/evolution.js';
import { formatFigure } from '#rendering/figure-text.js';
import { whole } from '#rendering/figures.js';
import { renderTable } from '#rendering/text-table.js';

const header = [
  ['stage', 'success', 'failure', 'timeout', 'p50 ms', 'p99 ms', 'no orders for'],
  ['processes', 'memory', 'invariants'],
].flat();
const mbPerGb = 1_024;

const signs = { good: '✓', partly: '~', bad: '✗', price: ' ' } as const;

/** The matrix of pressures, and a table with a line for each stage. */
export function describeEvolution(evolution: Evolution): string {
  const rows = evolution.stages.map(({ stage, outcomes, p50Ms, p99Ms, maxGapMs, ...shop }) => [
    String(stage),
    ...[outcomes.success, outcomes.failure, outcomes.timeout].map(whole),
    p50Ms.toFixed(1),
    p99Ms.toFixed(1),
    formatGap(maxGapMs),
    String(shop.processes),
    `${whole(shop.memoryMb)} MB`,
    shop.invariants.ok ? 'hold' : 'VIOLATED',
  ]);
  return [
    describeMatrix(evolution),
    '',
    '✓ withstands the pressure  ~ partly  ✗ does not  ? doubtful run',
    '',
    renderTable(header, rows),
    '',
    describeLoad(evolution),
    describeMachine(evolution),
  ].join('\n');
}

function describeMatrix({ stages, matrix }: Evolution): string {
  const rows = matrix.map(({ pressure, measure, unit, cells }) => [
    `${pressure}: ${measure}`,
    ...cells.map(
      ({ value, rating }) => `${formatFigure(value, unit)} ${rating === 'doubtful' ? '?' : signs[rating]}`,
    ),
  ]);
  return renderTable(['stage', ...stages.map(({ stage }) => `${stage}  `)], rows);
}

export function describeLoad({ load }: Evolution): string {
  const { requestsPerSecond, percent, seconds } = load;
  return (
    `${requestsPerSecond} requests/s for ${seconds} s at each stage, ${percent.order} % of them orders. ` +
    'Halfway, one instance that accepts orders was killed, and stayed down for a quarter of that time.'
  );
}

export function describeMachine({ machine, recordedAt, version, stages }: Evolution): string {
  const late = stages.filter(({ wasOnTime }) => !wasOnTime).map(({ stage }) => stage);
  const gigabytes = Math.round(machine.memoryMb / mbPerGb);
  return [
    `Recorded on ${recordedAt.slice(0, 10)} with Tristate ${version}, on ${machine.cores} cores with ${gigabytes} GB of memory.`,
    ...(late.length === 0
      ? []
      : [`Some requests were sent late at stage ${late.join(', ')}: these figures are less exact.`]),
  ].join(' ');
}

export function formatGap(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}

/** JSON with each list of numbers on one line. */
export function formatEvolution(evolution: Evolution): string {
  const text = JSON.stringify(evolution, null, 2);
  return `${text.replace(/\[(?:[\d.,\s]|null)+\]/g, (list) => list.replace(/\s+/g, ''))}\n`;
}
