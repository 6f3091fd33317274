import { median } from '#load/median.js';
import type { Machine } from './machine.js';

/** One subject of docs/reference/results.md. */
export interface Section {
  readonly title: string;
  /** Absent if the repository has no command for the measurement. */
  readonly command?: string;
  /** Absent if it was never measured. */
  readonly measured?: Table & Origin;
}

export interface Grid {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

export interface Table extends Grid {
  /** Text that explains how the table's values were measured, and what its columns mean. */
  readonly method: string;
}

/** The paragraphs and tables that a benchmark prints. Undefined parts are left out. */
export type Report = readonly (string | (Grid & Partial<Table>) | undefined)[];

/** Each key is the heading of a column, and its function returns the cell for one row. */
export type Columns<Row> = Readonly<Record<string, (row: Row) => string | number>>;

export function gridOf<Row>(rows: readonly Row[], columns: Columns<Row>): Grid {
  const cells = Object.values(columns);
  return { columns: Object.keys(columns), rows: rows.map((row) => cells.map((cell) => String(cell(row)))) };
}

export function tableOf<Row>(method: string, rows: readonly Row[], columns: Columns<Row>): Table {
  return { method, ...gridOf(rows, columns) };
}

/** Returns the value of the field `figure` from each round of a benchmark. */
export function valuesOf<Key extends string>(
  rounds: readonly Record<NoInfer<Key>, number>[],
  figure: Key,
): number[] {
  return rounds.map((round) => round[figure]);
}

export function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}

export interface Origin {
  /** The version of Tristate. */
  readonly version: string;
  readonly date: string;
  /** Kept in the result file, and not shown. */
  readonly commit: string;
  readonly machine: string;
  /** Versions of the programs with which the shop was compared. */
  readonly peers?: string;
}

const programsOfShop = new Set(['node', 'postgres', 'nginx', 'redis']);

export function originOf({ cpu, cores, memoryGiB, versions, version, commit, date }: Machine): Origin {
  const list = (isOfShop: boolean): string =>
    Object.entries(versions)
      .filter(([name]) => programsOfShop.has(name) === isOfShop)
      .map(([name, version]) => `${name} ${version}`)
      .join(', ');
  return {
    version,
    date: date.slice(0, 10),
    commit,
    machine: `${cpu}, ${cores} cores, ${memoryGiB} GiB; ${list(true)}`,
    peers: list(false),
  };
}

/** The median of several values with their range, such as `5.4 (4.9 to 5.8)`. */
export function spread(values: readonly number[], { digits = 0, unit = '' } = {}): string {
  const format = (value: number): string =>
    value.toLocaleString('en-US', { minimumFractionDigits: digits, maximumFractionDigits: digits });
  const range =
    values.length > 1 ? ` (${format(Math.min(...values))} to ${format(Math.max(...values))})` : '';
  return `${format(median(values))}${unit}${range}`;
}

/** The median and range of the ratios between two series, each ratio taken within a round. */
export function spreadOfRatios(values: readonly number[], peers: readonly number[]): string {
  return spread(
    values.map((value, round) => value / (peers[round] ?? NaN)),
    { digits: 2 },
  );
}

export function describeRounds(
  rounds: number,
  { seconds, warmUpSeconds }: { readonly seconds: number; readonly warmUpSeconds: number },
): string {
  const measured = rounds === 1 ? 'One round' : `Medians of ${rounds} rounds`;
  return `${measured} of ${seconds} s after ${warmUpSeconds} s of warm-up.`;
}

export function describeMachineOf({ machine }: { readonly machine: Machine }): string {
  const origin = originOf(machine);
  const run = `${machine.kernel}, commit ${origin.commit}, ${machine.date}, load average ${machine.loadAverage}`;
  return `${origin.machine}; ${origin.peers}\n${run}`;
}

/**
 * Returns a warning if the benchmark case `name` got responses with an HTTP status other than `expected`.
 * @param others the number of responses with each unexpected status
 */
export function warnOfAnswers(
  name: string,
  expected: number,
  others: Readonly<Record<string, number>>,
): string | undefined {
  const counts = Object.entries(others).map(([status, count]) => `${count} × ${status}`);
  return counts.length === 0 ? undefined : `! ${name}: not only ${expected}, but also ${counts.join(', ')}`;
}
