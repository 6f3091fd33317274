import type { Evolution, Origin } from '#contract/console/evolution.js';
import { whole } from '#rendering/figures.js';
import {
  legendOf,
  stagesOf,
  stateNames,
  tileAt,
  withThroughput,
  type CellState,
  type ShownRow,
  type StepRatio,
  type Tile,
} from '#rendering/matrix.js';
import { alignColumns, renderTable } from '#rendering/text-table.js';

const header = [
  ['stage', 'success', 'failure', 'timeout', 'p50 ms', 'p99 ms', 'no orders for'],
  ['processes', 'memory', 'invariants'],
].flat();
const mbPerGb = 1_024;

const signs: Readonly<Record<CellState, string>> = {
  cured: '✓',
  eased: '~',
  prevented: '○',
  broken: '✗',
  good: '·',
  partly: '-',
  bad: '░',
  price: '▁▄█',
  doubtful: '?',
  unmeasured: ' ',
};
const bars = '▁▂▃▄▅▆▇█';

/** The matrix of pressures, and a table with a line for each stage at which an instance died. */
export function describeEvolution(evolution: Evolution, comparisons: readonly StepRatio[] = []): string {
  const rows = withThroughput(evolution.matrix, comparisons);
  return [
    describeMatrix(rows),
    legendOf(rows)
      .map((state) => `${signs[state].trim() || 'blank:'} ${stateNames[state]}`)
      .join('  '),
    listNotes(rows, evolution).join('\n'),
    ...(evolution.stages.length > 0 ? [describeStages(evolution), describeLoad(evolution)] : []),
  ].join('\n\n');
}

function describeStages(evolution: Evolution): string {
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
  return renderTable(header, rows);
}

function describeMatrix(rows: readonly ShownRow[]): string {
  const stages = stagesOf(rows);
  const signOf = ({ state, sharePercent = 0 }: Tile): string =>
    state === 'price' ? bars.charAt(Math.round((sharePercent * (bars.length - 1)) / 100)) : signs[state];
  const lines = rows.map((row) => {
    const tiles = stages.map((stage) => tileAt(row, stage));
    return [
      row.pressure,
      ...tiles.map(signOf),
      `${row.measure}: ${describeFigures(tiles, row.unit === 'factor' ? ', ' : ' → ')}`,
    ];
  });
  return alignColumns([['stage', ...stages.map(String), ''], ...lines]).join('\n');
}

/** The figures of a row in the order of its stages, such as `100 % → 33 % → 0 %`. */
function describeFigures(tiles: readonly Tile[], separator: string): string {
  const figures = tiles
    .filter(({ figure }) => figure !== undefined)
    .flatMap(({ state, figure, otherwise }, index) => {
      if (state === 'prevented') return `${figure}, not ${otherwise}`;
      return index === 0 && otherwise !== undefined ? [otherwise, figure] : figure;
    });
  return figures.join(separator) || 'no change';
}

export function describeLoad({ load, stages }: Evolution): string {
  const { requestsPerSecond, percent, seconds } = load;
  const late = stages.filter(({ wasOnTime }) => !wasOnTime).map(({ stage }) => stage);
  return (
    `${requestsPerSecond} requests/s for ${seconds} s at each stage, ${percent.order} % of them orders. ` +
    'Halfway, one instance that accepts orders was killed, and stayed down for a quarter of that time.' +
    (late.length === 0
      ? ''
      : ` Some requests were sent late at stage ${late.join(', ')}: these figures are less exact.`)
  );
}

function describeOrigin({ recordedAt, version, machine }: Origin): string {
  const gigabytes = Math.round(machine.memoryMb / mbPerGb);
  return `on ${recordedAt.slice(0, 10)} with Tristate ${version}, on ${machine.cores} cores with ${gigabytes} GB of memory`;
}

/** The notes of the rows, and where their figures come from. */
export function listNotes(rows: readonly ShownRow[], { matrix }: Evolution): string[] {
  const origins = [...Map.groupBy(matrix, describeOrigin)].sort(
    ([, one], [, other]) => other.length - one.length,
  );
  return [
    ...rows.flatMap(({ note }) => note ?? []),
    ...origins.map(([origin, alike], index) =>
      index === 0
        ? `Recorded ${origin}.`
        : `${alike.map(({ pressure }) => pressure).join(', ')}: recorded ${origin}.`,
    ),
    ...rows
      .filter(({ unit }) => unit === 'factor')
      .map(
        ({ pressure, version }) =>
          `${pressure}: from alternating comparisons, with Tristate ${version} and CPU quotas.`,
      ),
  ];
}

export function formatGap(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}

/** JSON with each list of numbers on one line. */
export function formatEvolution(evolution: Evolution): string {
  const text = JSON.stringify(evolution, null, 2);
  return `${text.replace(/\[(?:[\d.,\s]|null)+\]/g, (list) => list.replace(/\s+/g, ''))}\n`;
}
