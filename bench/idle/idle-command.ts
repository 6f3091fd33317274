import { setTimeout as delay } from 'node:timers/promises';
import type { Command } from 'commander';
import { z } from 'zod';
import { newProgress, type Progress } from '#bootstrap/progress.mjs';
import { jsonOption, wholeNumber } from '#cli/options.js';
import { Failure } from '#client/failure.js';
import type { ShopStatus } from '#launcher/inspect-shop.js';
import { median } from '#load/median.js';
import { describeMachine } from '../report/machine.js';
import { saveAndPrint } from '../report/print-table.js';
import { originOf, spread, type Section, type Table } from '../report/section.js';
import { cpuSecondsBetween, partOf, readCpuSeconds } from '../shop/cpu-time.js';
import { wholeDuration } from '../whole-duration.js';
import { withStartedShop, type StartedShop } from './started-shop.js';

interface IdleOptions {
  readonly seconds: number;
  readonly warmUp: number;
  readonly load: number;
  readonly rounds: number;
  readonly json?: true;
}

/** One figure for each part of the shop. Instances of a service count together. */
type Column = Readonly<Record<string, number>>;

interface Measured {
  readonly columns: readonly Column[];
  readonly responsesPerSecond: number;
}

const clients = 256;

const loadSchema = z.object({ rates: z.object({ answered: z.number().positive() }) });

export function addIdleBench(program: Command): void {
  program
    .command('idle')
    .description('CPU time of a shop without requests, and its memory before and after heavy load')
    .option('--seconds <number>', 'length of the measurement in seconds', wholeDuration(1, 600), 30)
    .option('--warm-up <seconds>', 'time between the start and the measurement', wholeDuration(1, 600), 90)
    .option('--load <seconds>', 'duration of the heavy load', wholeDuration(1, 600), 40)
    .option('--rounds <number>', 'shops that are measured one after the other', wholeNumber(1, 20), 3)
    .addOption(jsonOption())
    .action(run);
}

async function run(options: IdleOptions): Promise<void> {
  if (process.platform !== 'linux') throw new Failure('This benchmark reads /proc, and so needs Linux.');
  const { seconds, warmUp, load, json } = options;
  const progress = newProgress({ stream: process.stderr });
  const origin = originOf(describeMachine({}));
  const rounds: Measured[] = [];
  while (rounds.length < options.rounds)
    rounds.push(await withStartedShop(progress, (shop) => measure(shop, options, progress)));
  const responsesPerSecond = median(rounds.map((round) => round.responsesPerSecond));
  const firstRound = rounds[0]?.columns ?? [];
  const byColumn = firstRound.map((_, index) => rounds.map(({ columns }) => columns[index] ?? {}));
  const medianOf = (part: string, columns: Column[]): string =>
    whole(median(columns.map((column) => column[part] ?? 0)));
  const table: Table = {
    method: `The shop of \`npm start\`, without requests and without an open console. CPU time as the kernel counts it, during the first ${warmUp} s after the start, and during the next ${seconds} s; 1,000 ms a second are one core. Then ${clients} clients of \`tristate load --closed\` send requests for ${load} s, and get ${whole(responsesPerSecond)} responses a second. Memory is the proportional set size, as in \`tristate status\`. Medians of ${rounds.length} shops, with the range of the sums.`,
    columns: ['processes', 'CPU ms a second, at first', 'afterwards', 'MiB, idle', 'after the load'],
    rows: [
      ...Object.keys(firstRound[0] ?? {}).map((part) => [
        part,
        ...byColumn.map((one) => medianOf(part, one)),
      ]),
      ['all', ...byColumn.map((columns) => spread(columns.map((column) => sumOf(Object.values(column)))))],
    ],
  };
  const section: Section = {
    title: 'Idle shop',
    command: 'npm run bench -- idle',
    measured: { ...table, ...origin },
  };
  saveAndPrint('measured/idle', section, table, json);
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
  // The command also fails if the shop has rejected requests, which it may under this load.
  const result = loadSchema.safeParse(output.startsWith('{') ? JSON.parse(output) : undefined);
  if (!result.success) throw new Failure(`The load got no responses:\n${output}`);
  return { columns: [first, later, idle, loaded], responsesPerSecond: result.data.rates.answered };
}

/** Milliseconds of CPU time a second. */
async function measureCpu({ processes }: ShopStatus, seconds: number): Promise<Column> {
  const before = readCpuSeconds(processes);
  await delay(seconds * 1000);
  const { launcher = 0, ...children } = cpuSecondsBetween(before, readCpuSeconds(processes));
  // The time of a process includes that of its children.
  const used = { ...children, launcher: Math.max(0, launcher - sumOf(Object.values(children))) };
  return Object.fromEntries(Object.entries(used).map(([part, time]) => [part, (time * 1000) / seconds]));
}

/** MiB. */
function memoryOf({ processes }: ShopStatus): Column {
  const memory: Record<string, number> = {};
  for (const { name, state, memoryBytes } of processes) {
    if (state === 'dead') throw new Failure(`${name} has ended during the benchmark.`);
    memory[partOf(name)] = (memory[partOf(name)] ?? 0) + memoryBytes / 2 ** 20;
  }
  return memory;
}

function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}

function whole(value: number): string {
  return Math.round(value).toLocaleString('en-US');
}
