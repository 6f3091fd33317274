import { InvalidArgumentError, Option, type Command } from 'commander';

import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { Failure } from '#client/failure.js';
import { ownStrategies } from '#compare/nginx/candidate.js';
import { toFailure } from '#compare/nginx/read-candidates.js';
import { OwnComparison } from '#compare/own-comparison.js';
import { toOwnResult } from '#compare/own-result.js';
import { describeOwnReport, renderOwnReport } from '#compare/report/own-report.js';
import { figureNames } from '#compare/rule/figures.js';
import { defaultBudgetMs } from '#compare/rule/race.js';
import { withCleanup } from '#shop-access/cleanup.js';
import { splitList, toHalfWidth } from '#input/half-width.js';
import { arrivalKinds } from '#load/load-plan.js';
import { duration, onlyOnce, printJson, wholeNumber } from '../options.js';
import { prepareOutputFiles, writeOutputFile } from '../output-files.js';
import {
  defaultTimeoutMs,
  describeCommand,
  planOwnServers,
  type OwnServersOptions,
} from '../own-servers-options.js';
import { newRequestsOptions } from '../requests-options.js';
import { clearStatus, showStatus, tellInterrupted } from '../status-line.js';
import { addLabAlias } from './lab.js';

interface CompareOptions extends OwnServersOptions {
  readonly html?: string;
  readonly diff?: string;
  readonly json?: true;
}

const repeatable = (text: string, earlier: readonly string[] | undefined): string[] => [
  ...(earlier ?? []),
  text,
];
const readWeights = (text: string): number[] => splitList(text).map((part) => wholeNumber(1, 1_000)(part));

function readSpeed(text: string): number {
  const speed = Number(toHalfWidth(text).replace(/[x×]$/, ''));
  if (speed >= 0.01 && speed <= 10_000) return speed;
  throw new InvalidArgumentError('It must be a number from 0.01 to 10000.');
}

const help = `
With --candidate or --backend, the command puts an nginx before your own servers instead, and the options from --backend
on apply. It checks the replay against your log, measures each server alone, finds a rate, and
runs the candidates in short blocks of random order, until one is better, they are equal, or the time is up.
Exit code 2: the outcome is unknown.

Examples:
  nginx -T > site.conf
  npx tristate balance compare --candidate site.conf --requests access.log --html report.html
  npx tristate balance compare --backend http://127.0.0.1:3001 --backend http://127.0.0.1:3002 --requests access.log`;

function newOwnOptions(): Option[] {
  const option = (flags: string, text: string): Option => new Option(flags, text);
  return [
    option(
      '--backend <url>',
      "a server of your own; give it once for each server (default: the candidate's upstream)",
    )
      .argParser(repeatable)
      .conflicts(['scenario', 'events']),
    option(
      '--candidate <file>',
      'your configuration, as the baseline: the output of `nginx -T`, or a file; can be repeated',
    )
      .argParser(repeatable)
      .conflicts(['scenario', 'events']),
    option('--upstream <name>', 'the upstream to compare, if the configuration has several').argParser(
      onlyOnce('Compare one upstream at a time.'),
    ),
    option('--get <path...>', 'paths to request (default: /)'),
    ...newRequestsOptions(['get']),
    option('--speed <factor>', "replay the log's own bursts at this multiple of their speed")
      .argParser(readSpeed)
      .conflicts(['rate', 'arrivals']),
    option('--diff <file>', 'file for the advised change, for `patch`'),
    option('--by <figure>', 'the latency that decides after the errors (default: mean)').choices(figureNames),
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
    option('--insecure', 'do not verify the certificates of servers on another machine'),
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
      if ((options.backend ?? options.candidate) !== undefined)
        return compare(options as CompareOptions, self).catch((error: unknown) => {
          throw toFailure(error);
        });
      const stray = ownOptions.find((option) => option.attributeName() in options);
      if (stray !== undefined) throw new Failure(`${stray.long} needs --backend or --candidate.`);
      return runLab();
    },
  );
  if (command === undefined) return;
  command.description(
    'compare nginx configurations on your own servers, or the strategies of `lab balancing`',
  );
  for (const option of command.options) {
    if (option.name() === 'rate')
      option.defaultValueDescription += ' for the lab; on your own servers, measured';
    if (option.name() === 'strategies') shareStrategies(option, command);
  }
  for (const option of ownOptions) command.addOption(option);
  command.addHelpText('after', help);
}

/** The lab has other strategies than a user's servers, which may be named later in the command. So the list stays a text for it. */
function shareStrategies(option: Option, command: Command): void {
  const { parseArg } = option;
  option.description += `; on your own servers, of ${ownStrategies.join(', ')}`;
  option.defaultValueDescription += ' for the lab; on your own servers, as the measurements suggest';
  option.argParser((text, earlier) =>
    argumentsOf(command).some((word) => /^--(?:backend|candidate)(?:=|$)/.test(word))
      ? text
      : parseArg?.(text, earlier),
  );
}

/** The words of the command line after the program's name. */
function argumentsOf(command: Command): string[] {
  return command.parent === null ? command.args : argumentsOf(command.parent);
}

async function compare(options: CompareOptions, command: Command): Promise<void> {
  const { html, diff, json } = options;
  // The defaults of these options are for the lab's back ends.
  const isGiven = (name: string): boolean => command.getOptionValueSource(name) !== 'default';
  const [rate, strategies] = [
    isGiven('rate') ? options.rate : undefined,
    isGiven('strategies') ? options.strategies : undefined,
  ];
  prepareOutputFiles({ html, diff }, { requests: options.requests, candidate: options.candidate });
  const date = new Date().toISOString();
  showStatus('reading the files');
  const plan = await planOwnServers({ ...options, rate, strategies }).finally(clearStatus);
  // The includes are known only now.
  prepareOutputFiles({ html, diff }, { candidate: plan.own.flatMap(({ files }) => [...files.texts.keys()]) });
  const measured = await withCleanup((cleanup) => {
    cleanup.onInterrupt(() => tellInterrupted('before the last round, so there is no result'));
    return new OwnComparison(plan, cleanup, tellProgress).measure();
  }).finally(clearStatus);
  const { inputs, requestCounts } = plan;
  const result = toOwnResult(measured, plan, requestCounts?.rate);
  const patch = ['patch', ...result.patchArguments].map(shellWord).join(' ');
  const report = {
    ...result,
    patchCommand: result.diff === '' ? '' : `${patch} < ${shellWord(diff ?? 'change.diff')}`,
    date,
    command: describeCommand(argumentsOf(command), options),
    inputs,
  };
  if (json) printJson({ ...report, requestCounts });
  else process.stdout.write(`\n${describeOwnReport(report)}\n`);
  if (html !== undefined) writeOutputFile(html, renderOwnReport(report, measured));
  if (diff !== undefined) writeOutputFile(diff, Buffer.from(report.diff, report.diffEncoding));
  process.exitCode = report.outcome === 'unknown' ? 2 : 0;
}

function tellProgress(text: string): void {
  if (process.stderr.isTTY && text.startsWith('round ')) return showStatus(text);
  clearStatus();
  process.stderr.write(`… ${text}\n`);
}
