import { Option, type Command } from 'commander';

import { Failure } from '#client/failure.js';
import { ownStrategies } from '#compare/nginx/candidate.js';
import { OwnComparison } from '#compare/own-comparison.js';
import { toOwnResult } from '#compare/own-result.js';
import { describeOwnReport, renderOwnReport } from '#compare/report/own-report.js';
import { figureNames } from '#compare/rule/figures.js';
import { defaultBudgetMs } from '#compare/rule/race.js';
import { withCleanup } from '#shop-access/cleanup.js';
import { splitList } from '#input/half-width.js';
import { arrivalKinds } from '#load/load-plan.js';
import { allowWritesHelp, requestsHelp } from '../load-options.js';
import { duration, printJson, wholeNumber } from '../options.js';
import { prepareOutputFiles, writeOutputFile } from '../output-files.js';
import {
  defaultTimeoutMs,
  describeCommand,
  planOwnServers,
  type OwnServersOptions,
} from '../own-servers-options.js';
import { clearStatus, showStatus, tellInterrupted } from '../status-line.js';
import { addLabAlias } from './lab.js';

interface CompareOptions extends OwnServersOptions {
  readonly html?: string;
  readonly json?: true;
}

const repeatable = (text: string, earlier: readonly string[] | undefined): string[] => [
  ...(earlier ?? []),
  text,
];
const readWeights = (text: string): number[] => splitList(text).map((part) => wholeNumber(1, 1_000)(part));

const help = `
With --backend, the command puts an nginx before your own servers instead. It measures each server alone, finds a rate, and
runs the candidates in short blocks of random order, until one is better, they are equal, or the time is up.
Exit code 2: the outcome is unknown.

Example:
  npx tristate balance compare --backend http://127.0.0.1:3001 --backend http://127.0.0.1:3002 --requests access.log`;

function newOwnOptions(): Option[] {
  const option = (flags: string, text: string): Option => new Option(flags, `with --backend: ${text}`);
  return [
    option('--get <path...>', 'paths to request (default: /)'),
    option('--requests <file>', requestsHelp).conflicts('get'),
    option('--allow-writes', allowWritesHelp),
    option('--candidate <file>', 'your nginx configuration, as the baseline; can be repeated').argParser(
      repeatable,
    ),
    option(
      '--by <figure>',
      'the figure that decides where they disagree (default: errors, then mean)',
    ).choices(figureNames),
    option('--duration <seconds>', `time limit (default: ${defaultBudgetMs / 1_000})`)
      .argParser(duration(10, 86_400, 's'))
      .conflicts('rounds'),
    option(
      '--warm-up <seconds>',
      'unmeasured time before each block (default: as the servers need)',
    ).argParser(duration(0, 3_600, 's')),
    option('--header <line>', "header of every request, as in 'Host: shop.test'; can be repeated").argParser(
      repeatable,
    ),
    option('--weights <list>', 'weights of the servers, as in 3,1 (default: measured)').argParser(
      readWeights,
    ),
    option('--timeout <ms>', `deadline of a response (default: ${defaultTimeoutMs})`).argParser(
      duration(1, 60_000),
    ),
    option('--arrivals <name>', 'even or random gaps between requests (default: regular)').choices(
      arrivalKinds,
    ),
    option('--i-own-this-target', 'confirmation for servers on another machine'),
  ];
}

export function addCompare(balance: Command): void {
  const ownOptions = newOwnOptions();
  const command = addLabAlias(
    balance,
    'compare',
    'balancing',
    async (options: Partial<CompareOptions>, self, runLab) => {
      if (options.backend !== undefined) return compare(options as CompareOptions, self);
      const stray = ownOptions.find((option) => option.attributeName() in options);
      if (stray !== undefined) throw new Failure(`${stray.long} needs --backend.`);
      return runLab();
    },
  );
  if (command === undefined) return;
  command.description(
    'compare nginx configurations on your own servers, or the strategies of `lab balancing`',
  );
  for (const option of command.options) {
    if (option.name() === 'rate') option.defaultValueDescription += ' for the lab; with --backend, measured';
    if (option.name() === 'strategies') shareStrategies(option, command);
  }
  command.addOption(
    new Option('--backend <url>', 'a server of your own; give it once for each server')
      .argParser(repeatable)
      .conflicts(['scenario', 'events']),
  );
  for (const option of ownOptions) command.addOption(option);
  command.addHelpText('after', help);
}

/** The lab has other strategies than --backend, which may come later in the command. So the list stays a text for it. */
function shareStrategies(option: Option, command: Command): void {
  const { parseArg } = option;
  option.description += `; with --backend, of ${ownStrategies.join(', ')}`;
  option.defaultValueDescription += ' for the lab; with --backend, as the measurements suggest';
  option.argParser((text, earlier) =>
    argumentsOf(command).some((word) => /^--backend(?:=|$)/.test(word)) ? text : parseArg?.(text, earlier),
  );
}

/** The words of the command line after the program's name. */
function argumentsOf(command: Command): string[] {
  return command.parent === null ? command.args : argumentsOf(command.parent);
}

async function compare(options: CompareOptions, command: Command): Promise<void> {
  const { html, json } = options;
  // The defaults of these options are for the lab's back ends.
  const isGiven = (name: string): boolean => command.getOptionValueSource(name) !== 'default';
  const [rate, strategies] = [
    isGiven('rate') ? options.rate : undefined,
    isGiven('strategies') ? options.strategies : undefined,
  ];
  prepareOutputFiles({ html }, { requests: options.requests, candidate: options.candidate });
  const date = new Date().toISOString();
  showStatus('reading the files');
  const plan = await planOwnServers({ ...options, rate, strategies }).finally(clearStatus);
  const measured = await withCleanup((cleanup) => {
    cleanup.onInterrupt(() => tellInterrupted('before the last round, so there is no result'));
    return new OwnComparison(plan, cleanup, tellProgress).measure();
  }).finally(clearStatus);
  const { inputs, requestCounts } = plan;
  const report = {
    ...toOwnResult(measured, plan),
    date,
    command: describeCommand(argumentsOf(command), options),
    inputs,
  };
  if (json) printJson({ ...report, requestCounts });
  else process.stdout.write(`\n${describeOwnReport(report)}\n`);
  if (html !== undefined) writeOutputFile(html, renderOwnReport(report, measured));
  process.exitCode = report.outcome === 'unknown' ? 2 : 0;
}

function tellProgress(text: string): void {
  if (process.stderr.isTTY && text.startsWith('round ')) return showStatus(text);
  clearStatus();
  process.stderr.write(`… ${text}\n`);
}
