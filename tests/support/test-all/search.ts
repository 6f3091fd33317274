import { randomInt } from 'node:crypto';
import { Command, Option } from 'commander';
import { root } from '#bootstrap/shared/folders.mjs';
import { wholeNumber } from '#cli/options.js';
import { refuseOptionsOfNpm } from '#cli/options-of-npm.js';
import { alignColumns } from '#rendering/text-table.js';
import { runProgram } from '../run-program.js';
import { listHarnesses, type Harness } from './harnesses.js';
import { findOpenFailure, rankHarnesses, type Candidate } from './rank-harnesses.js';
import { listChangesSince, readAttempts, readCommit, resultsFolder, type Attempt } from './results.js';
import { runAlone } from './run-alone.js';
import { runUnit } from './run-unit.js';
import { selectUnits, type Unit } from './unit.js';

/** `npm run crash` accepts seeds of up to nine digits. */
const maxSeed = 999_999_999;
const maxBudgetMinutes = 10_000;

interface Options {
  readonly minutes: number;
  readonly once?: true;
  readonly seed?: number;
  readonly list?: true;
}

/** `npm run test:search`. The exit code is 0 if a harness has passed, and none has failed. */
export async function main(
  args: readonly string[],
  findHarnesses = listHarnesses,
  checkout = root,
): Promise<void> {
  process.chdir(checkout);
  const program = new Command('npm run test:search --')
    .description(
      'Searches for bugs with new seeds, in the harnesses that have waited longest or whose code has changed. ' +
        `It stores each result and log in ${resultsFolder}/.`,
    )
    .argument(
      '[names...]',
      'harnesses such as simulation/orders, or groups such as simulation; all by default',
    )
    .addOption(
      new Option(
        '--minutes <number>',
        'the budget; a harness starts only if its expected time fits into the rest',
      )
        .argParser(wholeNumber(1, maxBudgetMinutes))
        .default(60)
        .conflicts(['once', 'seed']),
    )
    .option('--once', 'run each harness once, without a budget')
    .option('--seed <number>', 'like --once, but with this seed', wholeNumber(1, maxSeed))
    .option('--list', 'print the harnesses, with the most urgent first, and run nothing')
    .exitOverride()
    .action(async (names: string[], { minutes, once, seed, list }: Options, command: Command) => {
      refuseOptionsOfNpm(command, 'test:search');
      const harnesses = selectUnits(findHarnesses(), names, command);
      const unseeded = harnesses.find(({ withSeed }) => withSeed === undefined);
      if (seed !== undefined && unseeded)
        command.error(`error: ${unseeded.name} takes no seed; name a harness with new seeds, or use --once`);
      if (list) return printList(harnesses);
      await runAlone(harnesses, async (interruption) => {
        const choose = once || seed !== undefined ? eachOnce(harnesses) : withinBudget(harnesses, minutes);
        const attempts: Attempt[] = [];
        for (let next = choose(attempts); next && !interruption.aborted; next = choose(attempts)) {
          const nextSeed =
            seed ?? findOpenFailure(next, readAttempts().attempts)?.seed ?? randomInt(1, maxSeed);
          const attempt = await runUnit(toUnit(next, nextSeed), interruption);
          if (attempt.outcome === 'failed') console.log(`Repeat it: ${repeatCommand(attempt)}`);
          attempts.push(attempt);
        }
        if (interruption.aborted) console.log('Interrupted.');
        if (!printResults(attempts)) process.exitCode ??= 1;
      });
    });
  await runProgram(program, args);
}

/** Returns the next harness after these attempts of the present search, or undefined at its end. */
type Choose = (attempts: readonly Attempt[]) => Harness | undefined;

function eachOnce(harnesses: readonly Harness[]): Choose {
  return (attempts) => harnesses[attempts.length];
}

/** A harness that has failed or was skipped gets no second turn, so that it cannot use up the budget. */
function withinBudget(harnesses: readonly Harness[], budgetMinutes: number): Choose {
  const endMs = performance.now() + budgetMinutes * 60_000;
  return (attempts) => {
    const open = harnesses.filter(
      ({ name }) => !attempts.some(({ unit, outcome }) => unit === name && outcome !== 'passed'),
    );
    return rank(open).find(({ minutes }) => performance.now() + minutes * 60_000 <= endMs)?.harness;
  };
}

function rank(harnesses: readonly Harness[]): Candidate[] {
  const { attempts } = readAttempts();
  const changes = new Map<string, string[] | undefined>();
  const changesSince = (commit: string): string[] | undefined => {
    if (!changes.has(commit)) changes.set(commit, listChangesSince(commit));
    return changes.get(commit);
  };
  return rankHarnesses(harnesses, { attempts, commit: readCommit(), nowMs: Date.now(), changesSince });
}

function toUnit(harness: Harness, seed: number): Unit {
  if (harness.withSeed === undefined) return harness;
  const { args = [], env } = harness.withSeed(seed);
  return { ...harness, command: [...harness.command, ...args], env, seed };
}

function repeatCommand({ unit, seed }: Attempt): string {
  return `npm run test:search -- ${unit} ${seed === undefined ? '--once' : `--seed ${seed}`}`;
}

function printList(harnesses: readonly Harness[]): void {
  const rows = rank(harnesses).map(({ harness, minutes, source, last, hasChanged }) => [
    harness.name,
    `${minutes.toFixed(1)} min`,
    source,
    harness.withSeed ? 'new seeds' : '',
    last ? `${last.outcome} on ${new Date(last.startedAtMs).toISOString().slice(0, 10)}` : 'never ran',
    hasChanged ? 'code has changed' : '',
  ]);
  const omitted = harnesses.length - rows.length;
  const sum = `Harnesses: ${rows.length}. Omitted, because they have no seed and have passed on this commit: ${omitted}.`;
  console.log([...alignColumns(rows), sum].join('\n'));
}

/** @returns true if an attempt has passed, and none has failed */
function printResults(attempts: readonly Attempt[]): boolean {
  const [passed = [], failed = [], skipped = []] = ['passed', 'failed', 'skipped'].map((outcome) =>
    attempts.filter((attempt) => attempt.outcome === outcome),
  );
  console.log();
  if (attempts.length === 0)
    console.log('No harness is due that fits into the budget. --list prints their times.');
  for (const { unit, reason } of skipped) console.log(`${unit} was skipped: ${reason}`);
  for (const attempt of failed)
    console.log(
      `${attempt.unit} failed on ${attempt.commit}, see ${attempt.log}\n  ${repeatCommand(attempt)}`,
    );
  console.log(`${passed.length} passed, ${failed.length} failed, ${skipped.length} skipped`);
  return passed.length > 0 && failed.length === 0;
}
