import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { isCheckout } from '#bootstrap/shared/folders.mjs';
import { Failure } from '#client/failure.js';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import type { Evolution } from '#contract/console/evolution.js';
import { readConditions } from '#experiments/evolution/conditions.js';
import { Journal } from '#experiments/evolution/journal.js';
import { defaultPressures, pressureNames, type PressureName } from '#experiments/evolution/pressures.js';
import { replacePressures } from '#experiments/evolution/replace-pressures.js';
import { runEvolution } from '#experiments/evolution/run-evolution.js';
import { splitList, toHalfWidth } from '#input/half-width.js';
import { findName } from '#input/names.js';
import { planStage } from '#launcher/plan/plan-stage.js';
import { chartFolder, repositoryRoot } from '#launcher/repository.js';
import { listStages, stageNumbers } from '#launcher/plan/topology.js';
import type { StepRatio } from '#rendering/matrix.js';
import { duration, jsonOption, noUrlOption, printJson } from '../options.js';
import { prepareOutputFiles, writeOutputFile } from '../output-files.js';
import { renderEvolution } from '../reports/evolution-html.js';
import { describeEvolution, formatEvolution } from '../reports/evolution-text.js';
import { tellInterrupted } from '../status-line.js';

interface EvolutionOptions {
  readonly stages: readonly number[];
  readonly pressures?: readonly PressureName[];
  readonly seconds: number;
  readonly html?: string;
  readonly journal?: string;
  readonly record?: true;
  readonly recorded?: true;
  readonly json?: true;
}

const recording = join(repositoryRoot, 'tools/console/page/recorded/evolution.json');
const comparisonsFile = join(repositoryRoot, 'tools/console/page/recorded/comparisons.json');
const recordingJournal = join(repositoryRoot, 'evolution-journal.jsonl');

export function addEvolution(program: Command): void {
  program
    .command('evolution')
    .description('test every stage with the same load and failure scenarios, and compare the results')
    .option('--stages <numbers>', 'stages to run, for example 1,4,10', parseStages, stageNumbers(chartFolder))
    .option(
      '--pressures <names>',
      'scenarios to run (default: all except rush, the traffic spike)',
      parsePressures,
    )
    .option(
      '--seconds <number>',
      'duration of the load during which an instance dies',
      duration(4, 120, 's'),
      12,
    )
    .option('--journal <file>', 'file that keeps each finished measurement, so that a run can resume')
    .option('--html <file>', 'file for a page with the pictures, texts and figures of all stages')
    .option('--record', 'keep the result for the console, which shows it after the next build')
    .addOption(
      new Option('--recorded', 'run nothing, and show the figures that are kept').conflicts([
        'record',
        'journal',
      ]),
    )
    .addOption(noUrlOption())
    .addOption(jsonOption())
    .addHelpText('after', help)
    .action(evolution);
}

const help = `
Scenarios for --pressures: ${pressureNames.join(', ')}.
instance-dies always runs, except with --record.

--record replaces the recorded rows of the chosen scenarios, and keeps the other rows. It uses the journal
evolution-journal.jsonl: repeat the command to resume it.

Each shop starts with new data, in a folder of its own. A stage takes about three minutes. The load and the shop need CPU
time: stop other programs first. --recorded shows an earlier run at once.
`;

function parseStages(text: string): number[] {
  const known = stageNumbers(chartFolder);
  const stages = splitList(toHalfWidth(text)).map(Number);
  if (!stages.every((stage) => known.includes(stage)))
    throw new InvalidArgumentError(`Enter stages from ${known.join(', ')}, with commas between them.`);
  return [...new Set(stages)].sort((one, other) => one - other);
}

function parsePressures(text: string): PressureName[] {
  return splitList(text).map((typed) => {
    const name = findName(typed, pressureNames);
    if (name === undefined)
      throw new InvalidArgumentError(
        `Enter scenarios from ${pressureNames.join(', ')}, with commas between them.`,
      );
    return name;
  });
}

async function evolution(options: EvolutionOptions): Promise<void> {
  const { html, record, recorded } = options;
  if (record && !isCheckout)
    throw new Failure(
      '--record changes the sources of the console, so it needs a checkout. Use --html or --json.',
    );
  const journal = options.journal ?? (record && recordingJournal);
  prepareOutputFiles({ html, journal });
  const result = recorded ? readRecording() : await run(options, journal);
  if (record) updateRecording(result);
  report(result, options);
  // A recording can show the damage that a crash causes at stages 8 and 9, which is no failure of this command.
  if (!recorded && result.stages.some(({ invariants }) => !invariants.ok)) process.exitCode = 1;
}

function report(result: Evolution, { html, json, recorded }: EvolutionOptions): void {
  const comparisons = recorded ? (JSON.parse(readFileSync(comparisonsFile, 'utf8')) as StepRatio[]) : [];
  if (json) printJson(result);
  else process.stdout.write(`\n${describeEvolution(result, comparisons)}\n`);
  // After the figures are printed, so that a full disk does not lose them.
  if (html !== undefined)
    writeOutputFile(html, renderEvolution(result, listStages(chartFolder).map(planStage), comparisons));
}

function reportInterrupted(partial: Evolution, options: EvolutionOptions): void {
  if (partial.runs.length === 0)
    return tellInterrupted('before the first stage was measured, so there is no report');
  tellInterrupted('before the last stage was measured. These are the figures until then');
  report(partial, options);
}

function run(options: EvolutionOptions, journalFile: string | undefined): Promise<Evolution> {
  const { stages, pressures = defaultPressures, seconds, json, record } = options;
  const progress = newProgress({ stream: json ? process.stderr : process.stdout });
  const journal = new Journal(readConditions(seconds), journalFile);
  if (journal.size > 0)
    progress.line(
      `Resuming from ${journalFile}, which has ${journal.size} of the measurements. Any that other programs disturbed is repeated.`,
    );
  return runEvolution({
    stages,
    pressures: record ? pressures : ['instance-dies', ...pressures],
    seconds,
    journal,
    step: (title, work) => progress.step(title, work),
    onInterrupt: (partial) => reportInterrupted(partial, options),
  });
}

/** The rename keeps the former recording intact if this process is killed. */
function updateRecording(result: Evolution): void {
  writeFileSync(`${recording}.next`, formatEvolution(replacePressures(readRecording(), result)));
  renameSync(`${recording}.next`, recording);
}

function readRecording(): Evolution {
  return JSON.parse(readFileSync(recording, 'utf8')) as Evolution;
}
