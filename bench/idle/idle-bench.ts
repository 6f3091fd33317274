import { setTimeout as delay } from 'node:timers/promises';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { whole } from '#rendering/figures.js';
import { Failure } from '#client/failure.js';
import type { ShopStatus } from '#launcher/shop/inspect-shop.js';
import { median } from '#load/median.js';
import { describeMachine } from '../report/machine.js';
import { originOf, spread, sumOf, type Section, type Table } from '../report/section.js';
import { cpuSecondsBetween, partOf, readCpuSeconds } from '../shop/cpu-time.js';
import { responsesPerSecondOf, withStartedShop, type StartedShop } from './started-shop.js';

interface IdleOptions {
  readonly seconds: number;
  readonly warmUp: number;
  readonly load: number;
  readonly rounds: number;
}

/** One figure for each part of the shop. Instances of a service count together. */
type Column = Readonly<Record<string, number>>;

interface Measured {
  readonly columns: readonly Column[];
  readonly responsesPerSecond: number;
}

const clients = 256;

/** Measures the CPU time and memory of an idle shop, and returns the formatted section for docs/reference/results.md. */
export async function benchIdle(options: IdleOptions, progress: Progress): Promise<Required<Section>> {
  if (process.platform !== 'linux') throw new Failure('This benchmark reads /proc, and so needs Linux.');
  const { seconds, warmUp, load } = options;
  const origin = originOf(describeMachine({}));
  const rounds: Measured[] = [];
  while (rounds.length < options.rounds)
    rounds.push(await withStartedShop(progress, (shop) => measure(shop, options, progress)));
  const responsesPerSecond = median(rounds.map((round) => round.responsesPerSecond));
  const firstRound = rounds[0]?.columns ?? [];
  const byColumn = firstRound.map((_, index) => rounds.map(({ columns }) => columns[index] ?? {}));
  const medianOf = (part: string, columns: Column[]): string =>
    whole(median(columns.map((column) => column[part] ?? 0)));
  const sample =
    rounds.length === 1 ? 'One shop.' : `Medians of ${rounds.length} shops, with the range of the sums.`;
  const table: Table = {
    method: `The shop of \`npm start\`, without requests and without an open console. CPU time as the kernel counts it, during the first ${warmUp} s after the start, and during the next ${seconds} s; 1,000 ms a second are one core. Then ${clients} clients of \`tristate load --closed\` send requests for ${load} s, and get ${whole(responsesPerSecond)} responses a second. Memory is the proportional set size, as in \`tristate status\`. ${sample}`,
    columns: ['processes', 'CPU ms a second, at first', 'afterwards', 'MiB, idle', 'after the load'],
    rows: [
      ...Object.keys(firstRound[0] ?? {}).map((part) => [
        part,
        ...byColumn.map((one) => medianOf(part, one)),
      ]),
      ['all', ...byColumn.map((columns) => spread(columns.map((column) => sumOf(Object.values(column)))))],
    ],
  };
  return { title: 'Idle shop', command: 'npm run bench -- idle', measured: { ...table, ...origin } };
}

async function measure(shop: StartedShop, options: IdleOptions, progress: Progress): Promise<Measured> {
  const { seconds, warmUp, load } = options;
  const started = await shop.status();
  const first = await progress.step('warm-up', () => measureCpu(started, warmUp));
  const later = await progress.step('measure', () => measureCpu(started, seconds));
  const idle = memoryOf(await shop.status());
  const length = ['--duration', String(load), '--warm-up', '0'];
  const output = await progress.step('load', () =>
    shop.command('load', '--closed', '--connections', `${clients}`, ...length, '--json'),
  );
  const loaded = memoryOf(await shop.status());
  return { columns: [first, later, idle, loaded], responsesPerSecond: responsesPerSecondOf(output) };
}

/** Milliseconds of CPU time a second. */
export async function measureCpu({ processes }: ShopStatus, seconds: number): Promise<Column> {
  const before = readCpuSeconds(processes);
  await delay(seconds * 1000);
  const { launcher = 0, ...children } = cpuSecondsBetween(before, readCpuSeconds(processes));
  // The time of a process includes that of its children.
  const used = { ...children, launcher: Math.max(0, launcher - sumOf(Object.values(children))) };
  return Object.fromEntries(Object.entries(used).map(([part, time]) => [part, (time * 1000) / seconds]));
}

/** MiB. */
export function memoryOf({ processes }: ShopStatus): Column {
  const memory: Record<string, number> = {};
  for (const { name, state, memoryBytes } of processes) {
    if (state === 'dead') throw new Failure(`${name} has ended during the benchmark.`);
    memory[partOf(name)] = (memory[partOf(name)] ?? 0) + memoryBytes / 2 ** 20;
  }
  return memory;
}
