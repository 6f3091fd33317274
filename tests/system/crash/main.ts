import { Command, InvalidArgumentError, Option } from 'commander';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { jsonOption, printJson } from '#cli/options.js';
import { listOf } from '../../../bench/list-of.js';
import { withShop } from '../../../bench/shop/with-shop.js';
import { describeMachine } from '../../../bench/report/machine.js';
import { runProgram } from '../../support/run-program.js';
import { saveResult } from '../../../bench/report/results-folder.js';
import { renderTable } from '#rendering/text-table.js';
import {
  casesOf,
  crashActions,
  nameOf,
  provenProtocols,
  withTransfers,
  type CrashAction,
  type CrashCase,
  type ProvenProtocol,
} from './cases.js';
import { runCase, type CaseReport } from './run-case.js';
import { checkHistories, judgeSavedHistory } from './histories/command.js';
import { openShop } from './running-shop.js';

interface CrashOptions {
  readonly protocol: readonly ProvenProtocol[];
  readonly action: readonly CrashAction[];
  readonly point?: string;
  readonly transport: 'grpc' | 'rpc';
  readonly transfers?: true;
  readonly histories?: true;
  readonly minutes: number;
  readonly seed: number;
  readonly judge?: string;
  readonly list?: true;
  readonly json?: true;
}

const stage = 10;
/** docs/reference/results.md shows the results of the default transport. */
const shownTransport = 'grpc';

/** The command line of `npm run crash`. The exit code is 1 for a violation, 2 for wrong usage. */
export async function main(args: readonly string[]): Promise<void> {
  const program = new Command('npm run crash --')
    .description('Goes through every failpoint of every protocol on real processes, with a stream of orders.')
    .option(
      '--protocol <list>',
      `all, or which of ${provenProtocols.join(', ')}`,
      readProtocols,
      provenProtocols,
    )
    .option('--action <list>', `which of ${crashActions.join(', ')}`, readActions, crashActions)
    .option('--point <text>', 'only failpoints whose name contains this text')
    .addOption(
      new Option('--transport <name>', 'calls between the services')
        .choices(['grpc', 'rpc'])
        .default(shownTransport),
    )
    .option('--transfers', 'transfers between accounts instead of orders')
    .addOption(
      new Option(
        '--histories',
        'combine random faults instead, and judge every answer that customers get',
      ).conflicts(['transfers', 'list', 'point', 'protocol', 'action', 'transport']),
    )
    .option('--minutes <number>', 'how long --histories runs', readCount, 10)
    .option(
      '--seed <number>',
      'the first seed of --histories; each seed has its own shop and faults',
      readCount,
      1,
    )
    .option('--judge <file>', 'judge a saved history again, and start no shop')
    .addOption(new Option('--list', 'print the cases and run nothing'))
    .addOption(jsonOption())
    .showHelpAfterError('(add --help for what there is)')
    .exitOverride()
    .action(run);
  await runProgram(program, args);
}

async function run(options: CrashOptions): Promise<void> {
  const { protocol, action, point, transport, transfers, list, json } = options;
  if (options.judge !== undefined) return judgeSavedHistory(options.judge);
  if (options.histories) return checkHistories(options.minutes, options.seed, json === true);
  const ofOrders = protocol.flatMap((name) => casesOf(name, action));
  const cases = (transfers ? withTransfers(ofOrders) : ofOrders).filter(
    (one) => point === undefined || one.point.includes(point),
  );
  if (cases.length === 0) throw new Failure(`No failpoint has "${point}" in its name.`);
  if (list) {
    process.stdout.write(`${cases.map(nameOf).join('\n')}\n${cases.length} cases\n`);
    return;
  }
  const machine = describeMachine({});
  const reports = await runAll(cases, transport);
  const result = { machine, cases: reports };
  if (transport === shownTransport && !transfers) saveResult('crash', result);
  if (json) printJson(result);
  else process.stdout.write(`\n${render(reports)}\n`);
  process.exitCode = reports.some(({ violations }) => violations.length > 0) ? 1 : 0;
}

function hasPassed({ violations }: CaseReport): boolean {
  return violations.length === 0;
}

async function runAll(
  cases: readonly CrashCase[],
  transport: CrashOptions['transport'],
): Promise<CaseReport[]> {
  const progress = newProgress({ stream: process.stderr });
  const reports: CaseReport[] = [];
  await withShop({ stage, transport, progress }, async (shop) => {
    const runningShop = await openShop(shop.shop.state);
    for (const [index, one] of cases.entries()) {
      const title = `${index + 1} of ${cases.length}  ${nameOf(one)}`;
      const report = await progress.step(title, () => runCase(runningShop, one), hasPassed);
      if (report.acted === 0) progress.line(`  ! no order came by`);
      for (const violation of report.violations) progress.line(`  ✗ ${violation}`);
      reports.push(report);
    }
  });
  return reports;
}

function render(reports: readonly CaseReport[]): string {
  const rows = provenProtocols.flatMap((protocol) => {
    const own = reports.filter((report) => report.protocol === protocol);
    if (own.length === 0) return [];
    const sum = (pick: (report: CaseReport) => number): string =>
      String(own.reduce((total, report) => total + pick(report), 0));
    return [
      [
        protocol,
        String(own.length),
        sum(({ acted }) => (acted > 0 ? 1 : 0)),
        sum(({ confirmed }) => confirmed),
        sum(({ rejected }) => rejected),
        sum(({ repaired }) => repaired),
        (Math.max(...own.map(({ settledMs }) => settledMs)) / 1000).toFixed(1),
        sum(({ violations }) => (violations.length > 0 ? 1 : 0)),
      ],
    ];
  });
  const header = ['protocol', 'cases', 'reached', 'confirmed', 'rejected', 'repaired', 'slowest s', 'failed'];
  return renderTable(header, rows);
}

function readProtocols(text: string): readonly ProvenProtocol[] {
  return text === 'all' ? provenProtocols : listOf(provenProtocols)(text);
}

function readCount(text: string): number {
  if (!/^[1-9]\d{0,8}$/.test(text)) throw new InvalidArgumentError('It must be a whole number from 1.');
  return Number(text);
}

function readActions(text: string): readonly CrashAction[] {
  return listOf(crashActions)(text);
}
