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
import { runEvolution } from '#experiments/evolution/run-evolution.js';
import { maxShopsPerStep } from '#experiments/evolution/stage-capacity.js';
import { splitList, toHalfWidth } from '#input/half-width.js';
import { findName } from '#input/names.js';
import { planStage } from '#launcher/plan/plan-stage.js';
import { chartFolder, repositoryRoot } from '#launcher/repository.js';
import { listStages, stageNumbers } from '#launcher/plan/topology.js';
import { duration, jsonOption, noUrlOption, printJson, wholeNumber } from '../options.js';
import { prepareOutputFiles, writeOutputFile } from '../output-files.js';
import { renderEvolution } from '../reports/evolution-html.js';
import { describeEvolution, formatEvolution } from '../reports/evolution-text.js';
import { tellInterrupted } from '../status-line.js';

type Choice = PressureName | 'capacity';
const choices: readonly Choice[] = ['capacity', ...pressureNames];

interface EvolutionOptions {
  readonly stages: readonly number[];
  readonly pressures?: readonly Choice[];
  readonly seconds: number;
  readonly shops: number;
  readonly html?: string;
  readonly journal?: string;
  readonly record?: true;
  readonly recorded?: true;
  readonly json?: true;
}

const recording = join(repositoryRoot, 'tools/console/page/recorded/evolution.json');
const recordingJournal = join(repositoryRoot, 'evolution-journal.jsonl');

export function addEvolution(program: Command): void {
  program
    .command('evolution')
    .description('put every stage under the same pressures, and show what each one carries, cures and costs')
    .option('--stages <numbers>', 'stages to run, for example 1,4,10', parseStages, stageNumbers(chartFolder))
    .option('--pressures <names>', 'pressures to apply (default: all except rush)', parsePressures)
    .option(
      '--seconds <number>',
      'duration of the load during which an instance dies',
      duration(4, 120, 's'),
      12,
    )
    .option(
      '--shops <number>',
      'rounds of the capacity ladder, each with a new shop for every step',
      wholeNumber(1, maxShopsPerStep),
      3,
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
Pressures: ${choices.join(', ')}.
instance-dies always runs, except with capacity alone.
The capacity needs Linux or WSL 2; on other systems the default leaves it out. Stages 8 and 10 have two steps each, and
stage 2 also runs on one large machine, as a control.

--record uses the journal evolution-journal.jsonl. Repeat the command to resume it, or raise --shops to add rounds. The
recorded capacities are replaced after each round, and the recorded pressures at the end, by those in the journal.

Each shop starts with new data, in a folder of its own. A step takes about two minutes in each round, and the pressures three
for each stage. The load and the shop need CPU time: stop other programs first. --recorded shows an earlier run at once.
`;

function parseStages(text: string): number[] {
  const known = stageNumbers(chartFolder);
  const stages = splitList(toHalfWidth(text)).map(Number);
  if (!stages.every((stage) => known.includes(stage)))
    throw new InvalidArgumentError(`Enter stages from ${known.join(', ')}, with commas between them.`);
  return [...new Set(stages)].sort((one, other) => one - other);
}

function parsePressures(text: string): Choice[] {
  return splitList(text).map((typed) => {
    const name = findName(typed, choices);
    if (name === undefined)
      throw new InvalidArgumentError(`Enter pressures from ${choices.join(', ')}, with commas between them.`);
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
  // A run that measures only capacity has no `stages`, and has already updated the recording after each round.
  if (record && result.stages.length > 0) updateRecording(result);
  report(result, options);
  // A recording can show the damage that a crash causes at stages 8 and 9, which is no failure of this command.
  if (!recorded && result.stages.some(({ invariants }) => !invariants.ok)) process.exitCode = 1;
}

function report(result: Evolution, { html, json }: EvolutionOptions): void {
  if (json) printJson(result);
  else process.stdout.write(`\n${describeEvolution(result)}\n`);
  // After the figures are printed, so that a full disk does not lose them.
  if (html !== undefined)
    writeOutputFile(html, renderEvolution(result, listStages(chartFolder).map(planStage)));
}

function reportInterrupted(partial: Evolution, options: EvolutionOptions): void {
  if (partial.stages.length === 0 && partial.capacity === undefined)
    return tellInterrupted('before the first stage was measured, so there is no report');
  tellInterrupted('before the last stage was measured. These are the figures until then');
  report(partial, options);
}

/** The capacity is measured under CPU quotas, which only Linux has. Elsewhere the default leaves it out. */
function choosePressures({ pressures }: EvolutionOptions, tell: (text: string) => void): readonly Choice[] {
  if (process.platform === 'linux') return pressures ?? ['capacity', ...defaultPressures];
  const reason = 'The capacity is measured under CPU quotas, which need Linux or WSL 2';
  if (pressures?.includes('capacity') === true)
    throw new Failure(`${reason}. Choose other --pressures, or see its figures with --recorded.`);
  if (pressures === undefined) tell(`! ${reason}, so it is left out. --recorded shows its figures.`);
  return pressures ?? defaultPressures;
}

function run(options: EvolutionOptions, journalFile: string | undefined): Promise<Evolution> {
  const { stages, seconds, json, record } = options;
  const progress = newProgress({ stream: json ? process.stderr : process.stdout });
  const pressures = choosePressures(options, (text) => progress.line(text));
  const journal = new Journal(readConditions(seconds), journalFile);
  if (journal.size > 0)
    progress.line(
      `Resuming from ${journalFile}, which has ${journal.size} of the measurements. Any that other programs disturbed is repeated.`,
    );
  return runEvolution({
    stages,
    pressures: pressures.filter((name) => name !== 'capacity'),
    capacityShops: pressures.includes('capacity') ? options.shops : 0,
    seconds,
    journal,
    step: (title, work) => progress.step(title, work),
    onRound: (ladder) => record && updateRecording(ladder),
    onInterrupt: (partial) => reportInterrupted(partial, options),
  });
}

/**
 * Replaces parts of the recorded results: the capacity of the stages, their behaviour under faults and overload, or both.
 * Each part is measured separately, has its own date, and is replaced as a whole, so no table mixes two runs. The rename
 * keeps the former recording intact if this process is killed.
 */
function updateRecording(parts: Partial<Evolution>): void {
  writeFileSync(`${recording}.next`, formatEvolution({ ...readRecording(), ...parts }));
  renameSync(`${recording}.next`, recording);
}

function readRecording(): Evolution {
  return JSON.parse(readFileSync(recording, 'utf8')) as Evolution;
}
