import { lstatSync } from 'node:fs';
import { resolve } from 'node:path';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import type { ExperimentEvent, ExperimentReport, ExperimentVerdict } from '#contract/console/experiment.js';
import { experimentGroups } from '#contract/console/experiment-groups.js';
import type { Experiment } from '#experiments/file/experiment.js';
import { readDuration, readPercent } from '#experiments/file/fields.js';
import { listShipped, openExperiment, openShipped } from '#experiments/file/find-file.js';
import { readExperiment } from '#experiments/file/read-experiment.js';
import { toJsonSchema } from '#experiments/file/schema.js';
import { InvalidExperiment } from '#experiments/file/source.js';
import { refuseMissingCommand, withCommand, withLimits } from '#experiments/file/with-command.js';
import { estimateMinutes, groupOf } from '#experiments/overview.js';
import { describeSteps } from '#experiments/steps-in-words.js';
import { runExperiment } from '#experiments/run-experiment.js';
import type { ShopProvider } from '#experiments/shop/experiment-shop.js';
import { GivenShop } from '#experiments/shop/given-shop.js';
import { OwnShops } from '#experiments/shop/own-shops.js';
import { UnreadableFile } from '#input/text-file.js';
import { withCleanup, type Cleanup } from '#shop-access/cleanup.js';
import { loadInCluster } from '#shop-access/load/load-in-cluster.js';
import { sampleCpu } from '#shop-access/observe/cpu-use.js';
import { newNodeCpuMeter } from '#kube/node-containers.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import { findShop } from '../find-shop.js';
import { openHost } from '../open-host.js';
import { addShopOptions, printJson, type ShopOptions } from '../options.js';
import { prepareOutputFiles, writeOutputFile } from '../output-files.js';
import { renderExperiment, renderUnfinishedExperiment } from '../reports/experiment-html.js';
import { renderJunit, renderUnfinishedJunit } from '../reports/experiment-junit.js';
import { showPhases, showProgress } from '../reports/experiment-progress.js';
import { describeExperiment } from '../reports/experiment-text.js';
import type { CaseLanguage } from '#rendering/case-text.js';
import { alignColumns } from '#rendering/text-table.js';
import { tellInterrupted } from '../status-line.js';
import { newUserCommand } from '../user-command.js';

interface RunOptions extends ShopOptions {
  readonly list?: true;
  readonly schema?: true;
  readonly check?: true;
  readonly html?: string;
  readonly junit?: string;
  readonly events?: true;
  readonly keep?: true;
  readonly lang: CaseLanguage;
  /** In milliseconds. */
  readonly maxOutage?: number;
  /** In percent. */
  readonly maxFailed?: number;
}

/** What `tristate run` is asked to run. The remaining options are in `RunOptions`. */
interface RunRequest {
  readonly experiment: Experiment;
  /** The words after `--`. Empty if there is no command. */
  readonly commandWords: readonly string[];
  /** False if the experiment starts shops of its own. */
  readonly usesRunningShop: boolean;
}

const exitCodes: Readonly<Record<ExperimentVerdict, number>> = { holds: 0, fails: 1, undecided: 2 };

const help = `
An experiment starts shops of its own, with new data, and leaves your shop alone. With --state, --url or --kube it uses
that shop, and "shop:" in the file is a precondition. docs/guide/experiments.md describes the file.

A command after -- runs once under the load, without a shell, on your running shop. The load then continues until the
shop serves, and every new version has handled enough orders and answered each of its routes, for at most 3 minutes
(10 for a slow canary). An outage of more than 10 s fails the run, and so does a severely slower new version.

Exit code 0: the expectations hold. 1: one does not. 2: the file is invalid, the command failed, or the run is
undecided. Lost orders and broken invariants give 1 even if the command failed.

Examples:
  npx tristate run --list
  npx tristate run slow-instance --html report.html
  npx tristate run my-question.yaml --check
  npx tristate run my-question.yaml --keep
  npx tristate run watch -- npx tristate process kill order-1
  npx tristate run watch --max-outage 2s --max-failed 1% -- npx tristate release promote
`;

export function addRun(program: Command): void {
  const command = program
    .command('run')
    .description('run an experiment file: an architecture, a load, faults, and what you expect')
    .argument('[experiment]', 'YAML file, or the name of a shipped experiment')
    .argument('[command...]', 'after --: a command of yours that runs under the load')
    .usage('[options] [experiment] [-- command...]')
    .option('--list', 'list the shipped experiments')
    .option('--schema', 'print the JSON Schema of the files, for editors')
    .option('--check', 'check the file, and run nothing')
    .option(
      '--max-outage <duration>',
      'fail if no request, or no order, succeeds for longer, such as 2s (watch: 10s)',
      readMaxOutage,
    )
    .option(
      '--max-failed <percent>',
      'fail if a larger share of the requests fails, such as 0.5%',
      readMaxFailed,
    )
    .option('--keep', 'leave the shop of the first failed trial running, and print how to query and stop it')
    .addOption(
      new Option(
        '--lang <language>',
        'language of the HTML report, and of the question, answer and example in the terminal',
      )
        .choices(['en', 'zh'])
        .default('en'),
    )
    .option('--html <file>', 'file for a report with plots')
    .option('--junit <file>', 'file for a JUnit report')
    .addOption(new Option('--events', 'print the progress and the result as JSON lines').conflicts('json'));
  addShopOptions(command).addHelpText('after', help).action(run);
}

function readMaxOutage(text: string): number {
  const ms = readDuration(text);
  if (ms !== undefined && ms > 0) return ms;
  throw new InvalidArgumentError('Enter a duration above 0 with its unit, such as 2s or 500ms.');
}

function readMaxFailed(text: string): number {
  const percent = readPercent(text);
  if (percent !== undefined) return percent;
  throw new InvalidArgumentError('Enter a share from 0% to 100% with its sign, such as 0.5%.');
}

async function run(
  argument: string | undefined,
  commandWords: readonly string[],
  options: RunOptions,
  command: Command,
): Promise<void> {
  if (options.schema) return printJson(toJsonSchema());
  if (options.list) return list(options);
  if (argument === undefined)
    return command.error('error: name a file or a shipped experiment; --list shows these');
  checkSeparator(commandWords, command);
  const hasCommand = commandWords.length > 0;
  const usesRunningShop =
    hasCommand || options.url !== undefined || command.getOptionValueSource('state') === 'cli';
  const { html, junit } = options;
  let canWrite = false;
  try {
    if ([html, junit].some((file) => file !== undefined && resolve(file) === resolve(argument)))
      throw new Failure(`A report would overwrite ${argument}. Name another file.`);
    prepareOutputFiles({ html, junit });
    canWrite = true;
    if (options.keep && usesRunningShop)
      throw new Failure(
        '--keep is for the temporary shops of an experiment. Your own shop keeps running anyway.',
      );
    const written = readExperiment(openExperiment(argument));
    if (!hasCommand && !options.check) refuseMissingCommand(written);
    const limits = { maxOutageMs: options.maxOutage, maxFailedPercent: options.maxFailed };
    const request = {
      experiment: withLimits(hasCommand ? withCommand(written) : written, limits),
      commandWords,
      usesRunningShop,
    };
    const report = await withCleanup((cleanup) => perform(request, options, cleanup));
    if (report === undefined) return;
    process.exitCode = exitCodes[report.verdict];
    const shown = options.lang === 'zh' ? withChineseHead(report, written) : report;
    if (options.json) printJson(report);
    else if (!options.events) process.stdout.write(`\n${describeExperiment(shown, options.lang)}\n`);
    // After the figures are printed, so that a full disk does not lose them.
    if (html !== undefined) writeOutputFile(html, renderExperiment(shown, options.lang));
    if (junit !== undefined) writeOutputFile(junit, renderJunit(report));
    if (options.events) printEvent({ kind: 'report', report });
  } catch (error) {
    // Exit code 1 would claim that an expectation has failed.
    process.exitCode = exitCodes.undecided;
    const message = reportError(error, options);
    if (canWrite) writeUnfinishedReports(options, argument, message);
  }
}

function withChineseHead(report: ExperimentReport, { zh }: Experiment): ExperimentReport {
  const about = zh?.about;
  return {
    ...report,
    question: zh?.question ?? report.question,
    answer: report.zh.answer,
    ...(about !== undefined && { about }),
  };
}

/** Replaces the reports, because a reader or a CI server would otherwise find no report, or an outdated report. */
function writeUnfinishedReports(
  { html, junit }: Partial<Record<'html' | 'junit', string | undefined>>,
  name: string,
  message: string,
): void {
  if (junit !== undefined) writeOutputFile(junit, renderUnfinishedJunit(name, message));
  if (html !== undefined) writeOutputFile(html, renderUnfinishedExperiment(name, message));
}

/**
 * Fails unless the user's command was written after `--`. Commander removes the `--` from the parsed arguments, so
 * without this check `tristate run a.yaml b.yaml` would execute `b.yaml` as a command.
 */
function checkSeparator(commandWords: readonly string[], command: Command): void {
  const typed = command.parent?.args ?? [];
  const afterSeparator = typed.includes('--') ? typed.length - typed.indexOf('--') - 1 : 0;
  // `run -- FILE` is valid: there `--` only marks the end of the options, and `commandWords` is empty.
  if (commandWords.length > 0 && commandWords.length !== afterSeparator)
    command.error(
      'error: name one experiment, and write a command after --, as in `tristate run watch -- COMMAND`',
    );
}

/** @returns nothing after `--check` */
async function perform(
  { experiment, commandWords, usesRunningShop }: RunRequest,
  options: RunOptions,
  cleanup: Cleanup,
): Promise<ExperimentReport | undefined> {
  cleanup.onInterrupt(() => {
    const when = 'before the experiment had a verdict';
    tellInterrupted(when);
    writeUnfinishedReports(options, experiment.source.name, `Interrupted ${when}.`);
  });
  // With --json or --events, stdout must contain only JSON, so the output of the user's command goes to stderr.
  const output = options.json || options.events ? process.stderr : process.stdout;
  const command =
    commandWords.length > 0 ? newUserCommand(commandWords, options, output, cleanup) : undefined;
  const shops = usesRunningShop ? await openRunningShop(options, cleanup) : new OwnShops(cleanup);
  const notices = await shops.check(experiment);
  experiment.source.throwProblems();
  const progress = (command === undefined ? showProgress : showPhases)(newProgress({ stream: output }));
  const emit = options.events ? printEvent : progress.emit;
  for (const text of notices) emit({ kind: 'notice', text });
  if (options.check) {
    describeCheck(experiment, options);
    return undefined;
  }
  // A killed run cannot replace the former reports, so replace them now. A pipe or a device must get only one report.
  const [html, junit] = [options.html, options.junit].map((file) =>
    file !== undefined && lstatSync(file, { throwIfNoEntry: false })?.isFile() ? file : undefined,
  );
  writeUnfinishedReports({ html, junit }, experiment.source.name, 'The run has not ended, or was killed.');
  let report: ExperimentReport | undefined;
  try {
    report = await runExperiment(experiment, shops, emit, { command, keepsFailedShop: options.keep });
    return report;
  } finally {
    await progress.end(report !== undefined);
  }
}

async function openRunningShop(options: RunOptions, cleanup: Cleanup): Promise<ShopProvider> {
  const { release } = options;
  const target = release?.address ?? (await findShop(options)).url;
  const [host, measureCluster] = await Promise.all([
    openHost(options, cleanup),
    release && newNodeCpuMeter(),
  ]);
  const state = options.url === undefined ? findStateFolder(options.state) : undefined;
  return new GivenShop(target, host, release && ((pods) => loadInCluster(release, pods, cleanup)), () =>
    sampleCpu(state, measureCluster),
  );
}

function describeCheck({ source, variants, rounds }: Experiment, { json, events }: RunOptions): void {
  const trials = variants.length * rounds;
  const loadSeconds =
    (rounds * variants.reduce((sum, { load }) => sum + load['warm-up'] + load.duration, 0)) / 1_000;
  if (json) printJson({ valid: true, trials, loadSeconds });
  else if (!events)
    process.stdout.write(
      `✓ ${source.name} is valid: ${trials} ${trials === 1 ? 'trial' : 'trials'}, with ${loadSeconds} s of load\n`,
    );
}

function list({ json }: RunOptions): void {
  const listed = listShipped().map((name) => {
    const experiment = readExperiment(openShipped(name));
    const { question, about, zh, source, needsCommand } = experiment;
    const overview = { group: groupOf(name), estimatedMinutes: estimateMinutes(experiment) };
    return {
      name,
      question,
      about,
      zh,
      text: source.text,
      steps: describeSteps(experiment),
      ...overview,
      ...(needsCommand && { needsCommand }),
    };
  });
  if (json) return printJson(listed);
  const lines = alignColumns(
    listed.map(({ name, estimatedMinutes, question }) => [name, `~${estimatedMinutes} min`, question]),
  );
  const groups = Object.entries(experimentGroups).map(([group, title]) =>
    [title, ...lines.filter((_, index) => listed[index]?.group === group)].join('\n  '),
  );
  process.stdout.write(`${groups.join('\n\n')}\n`);
}

function printEvent(event: ExperimentEvent): void {
  process.stdout.write(`${JSON.stringify(event)}\n`);
}

function reportError(error: unknown, { json, events }: RunOptions): string {
  const isExpected = error instanceof Failure || error instanceof UnreadableFile;
  const message = isExpected ? error.message : ((error as Error).stack ?? String(error));
  const problems = error instanceof InvalidExperiment ? error.problems : undefined;
  if (events) printEvent(problems ? { kind: 'invalid', problems } : { kind: 'unfinished', error: message });
  else if (json) printJson({ error: message, problems });
  else process.stderr.write(`${message}\n`);
  return message;
}
