import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { repositoryRoot } from '#launcher/repository.js';
import { renderMarkdownTable } from '#cli/text-table.js';
import type { CommitBenchResult } from '../commit/commit-result.js';
import type { ConsoleResult } from '../console/console-result.js';
import type { DataBenchResult } from '../data/data-result.js';
import type { LoadTesterResult } from '../load-tester/load-tester-result.js';
import { warmUpClients } from '../order/order-bench.js';
import type { OrderBenchResult } from '../order/order-result.js';
import type { ProfileResult } from '../profile/profile-bench.js';
import { commitHeader, commitRows } from './commit-report.js';
import { consoleHeader, consoleRows } from './console-report.js';
import {
  cacheHeader,
  cacheRows,
  replicaHeader,
  replicaRows,
  synchronousHeader,
  synchronousRows,
} from './data-report.js';
import { closedLoopHeader, closedLoopRows, openLoopHeader, openLoopRows } from './load-tester-report.js';
import type { Machine } from './machine.js';
import { orderHeader, orderRows } from './order-report.js';
import { cpuRows, groupRows, groupServices } from './profile-report.js';
import { readRecords, readResult } from './results-folder.js';
import type { TransportBenchResult } from '../transport/transport-result.js';
import { callHeader, callRows, transportHeader, transportRows } from './transport-report.js';
import type { SoakResult } from '../soak/soak-result.js';
import type { VerifyBenchResult } from '../verify/verify-result.js';
import { describeSoak, soakHeader, soakRows } from './soak-report.js';
import { describeVerify, verifyHeader, verifyRows } from './verify-report.js';

export const resultsPage = join(repositoryRoot, 'docs/results.md');

export function addDocs(program: Command): void {
  program
    .command('docs')
    .description('write the latest results into docs/results.md')
    .action(() => writeFileSync(resultsPage, renderResultsPage(readResults())));
}

export interface Results {
  readonly order: OrderBenchResult | undefined;
  readonly commit: CommitBenchResult | undefined;
  readonly data: DataBenchResult | undefined;
  readonly load: LoadTesterResult | undefined;
  readonly profile: ProfileResult | undefined;
  readonly console: ConsoleResult | undefined;
  readonly transport: TransportBenchResult | undefined;
  readonly verify?: VerifyBenchResult | undefined;
  readonly soak?: SoakResult | undefined;
  readonly records: readonly MeasuredRecord[];
}

/** Tables that were copied from the output of a command which keeps no result file, such as a lab. */
export interface MeasuredRecord {
  readonly title: string;
  readonly tables: readonly {
    readonly date: string;
    readonly commit: string;
    /** Absent if the repository has no command for it. */
    readonly command?: string;
    readonly conditions: string;
    readonly columns: readonly string[];
    readonly rows: readonly (readonly string[])[];
  }[];
}

export function readResults(): Results {
  return {
    order: readResult('order'),
    commit: readResult('commit'),
    data: readResult('data'),
    load: readResult('load'),
    profile: readResult('order-profile'),
    console: readResult('console'),
    transport: readResult('transport'),
    verify: readResult('verify'),
    soak: readResult('soak'),
    records: readRecords(),
  };
}

const introduction = `# Results

<!-- Generated from bench/results: npm run bench -- docs -->

Each table names its date, commit and command. All runs used one machine with 2 cores, which the load generator shared
with the shop. So compare figures within a table, and not with other machines. [benchmarks.md](benchmarks.md) explains
the method of those from \`npm run bench\`.`;

export function renderResultsPage({ records, ...results }: Results): string {
  const { order, commit, data, load, profile } = results;
  const sections = [
    section('Orders', 'order', order, renderOrders),
    section('Commit protocols', 'commit', commit, renderCommit),
    section('Data tier', 'data', data, renderData),
    section('Load tester', 'load', load, renderLoadTester),
    section('CPU time of an order', 'order --profile', profile, renderProfile),
    section('Web console', 'console', results.console, renderConsole),
    section('Transports', 'transport', results.transport, renderTransports),
    section('Invariants of a month', 'verify', results.verify, renderVerify),
    section('Soak', 'soak', results.soak, renderSoak),
    ...records.map((record) => `## ${record.title}\n\n${renderRecord(record)}`),
  ];
  return `${[introduction, ...sections].join('\n\n')}\n`;
}

function section<Result>(
  title: string,
  bench: string,
  result: Result | undefined,
  render: (result: Result) => string,
): string {
  const command = `npm run bench -- ${bench}`;
  const text =
    result === undefined ? `Not measured yet: \`${command}\`.` : `\`${command}\`, ${render(result)}`;
  return `## ${title}\n\n${text}`;
}

function renderOrders(result: OrderBenchResult): string {
  const { machine, orders, reads } = result;
  const rounds = orders[0]?.rounds.length ?? reads?.rounds.length ?? 0;
  const share = Math.max(0, ...orders.flatMap((one) => one.rounds.map(({ loadCpuShare }) => loadCpuShare)));
  return [
    `${describe(machine)} ${describeRounds(rounds, result)} The load generator used at most ${(share * 100).toFixed(0)} % of a core.`,
    renderMarkdownTable(orderHeader, orderRows(result)),
  ].join('\n\n');
}

function renderCommit(result: CommitBenchResult): string {
  const { machine, cases } = result;
  return [
    `${describe(machine)} ${describeRounds(cases[0]?.rounds.length ?? 0, result)}`,
    renderMarkdownTable(commitHeader, commitRows(result)),
  ].join('\n\n');
}

function renderData(result: DataBenchResult): string {
  const { machine, reads, cache, synchronous } = result;
  const rounds = (reads?.[0] ?? cache ?? synchronous)?.rounds.length ?? 0;
  return [
    `${describe(machine)} ${describeRounds(rounds, result)}`,
    ...(reads === undefined ? [] : [renderMarkdownTable(replicaHeader, replicaRows(reads))]),
    ...(cache === undefined ? [] : [renderMarkdownTable(cacheHeader, cacheRows(cache))]),
    ...(synchronous === undefined
      ? []
      : [renderMarkdownTable(synchronousHeader, synchronousRows(synchronous))]),
  ].join('\n\n');
}

function renderLoadTester(result: LoadTesterResult): string {
  return [
    `${describe(result.machine)} Each round takes ${result.seconds} s.`,
    renderMarkdownTable(closedLoopHeader(result), closedLoopRows(result)),
    renderMarkdownTable(openLoopHeader, openLoopRows(result)),
  ].join('\n\n');
}

function renderProfile(result: ProfileResult): string {
  const { machine, clients, ordersPerSecond } = result;
  return [
    `${describe(machine)} A saga with ${clients} clients, ${ordersPerSecond.toFixed(0)} orders/s.`,
    renderMarkdownTable(
      ['CPU time by the kernel', 'ms per order'],
      cpuRows(result).map(([part = '', , ms = '']) => [part, ms]),
    ),
    renderMarkdownTable(['CPU time by profile, ms per order', ...groupServices(result)], groupRows(result)),
  ].join('\n\n');
}

function renderConsole(result: ConsoleResult): string {
  const { machine, rounds, seconds } = result;
  return [
    `${describe(machine)} Stage 10 at 1280 × 720. Times are medians of ${rounds} rounds; frames and CPU time are those of ${seconds} s.`,
    renderMarkdownTable(consoleHeader, consoleRows(result)),
  ].join('\n\n');
}

function renderTransports(result: TransportBenchResult): string {
  const { machine, orders } = result;
  return [
    `${describe(machine)} ${describeRounds(orders[0]?.rounds.length ?? 0, result)} ${warmUpClients} clients. The limit is pgbench with the SQL of a saga.`,
    renderMarkdownTable(transportHeader, transportRows(result)),
    renderMarkdownTable(callHeader, callRows(result)),
  ].join('\n\n');
}

function renderVerify(result: VerifyBenchResult): string {
  return [
    `${describe(result.machine)} ${describeVerify(result)}`,
    renderMarkdownTable(verifyHeader, verifyRows(result)),
  ].join('\n\n');
}

function renderSoak(result: SoakResult): string {
  return [
    `${describe(result.machine)} ${describeSoak(result)}`,
    renderMarkdownTable(soakHeader, soakRows(result)),
  ].join('\n\n');
}

function renderRecord({ tables }: MeasuredRecord): string {
  return tables
    .flatMap(({ date, commit, command, conditions, columns, rows }) => [
      `${command === undefined ? '' : `\`${command}\`, `}${date}, commit ${commit}. ${conditions}`,
      renderMarkdownTable(columns, rows),
    ])
    .join('\n\n');
}

function describe({ cpu, cores, memoryGiB, versions, commit, date, loadAverage }: Machine): string {
  const programs = Object.entries(versions).map(([name, version]) => `${name} ${version}`);
  return `${date.slice(0, 10)}, commit ${commit}. ${cpu}, ${cores} cores, ${memoryGiB} GiB; ${programs.join(', ')}; load average before the run ${loadAverage}.`;
}

function describeRounds(
  rounds: number,
  { seconds, warmUpSeconds }: { readonly seconds: number; readonly warmUpSeconds: number },
): string {
  const measured = rounds === 1 ? 'One round' : `Medians of ${rounds} rounds`;
  return `${measured} of ${seconds} s after ${warmUpSeconds} s of warm-up.`;
}
