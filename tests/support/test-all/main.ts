import { Command, Option } from 'commander';
import { root } from '#bootstrap/shared/folders.mjs';
import { refuseOptionsOfNpm } from '#cli/options-of-npm.js';
import { alignColumns } from '#rendering/text-table.js';
import { runProgram } from '../run-program.js';
import { gate } from './gate.js';
import { expectedTime, readAttempts, readCommit, resultsFolder } from './results.js';
import { runAlone } from './run-alone.js';
import { runUnit } from './run-unit.js';
import { judgeUnit, printSummary, type Status } from './summary.js';
import { selectUnits, type Unit } from './unit.js';

type Options = Partial<Record<'list' | 'summary' | 'resume', true>>;

/** The order of `--resume`. A short run should first reach the units about which the least is known. */
const resumed: Status[] = ['unfinished', 'new', 'skipped', 'failed', 'outdated'];

/** `npm run test:all`: the gate. */
export async function main(args: readonly string[], all = gate, checkout = root): Promise<void> {
  process.chdir(checkout);
  const program = new Command('npm run test:all --')
    .description(
      `Runs the tests that a release must pass, and stores each result and log in ${resultsFolder}/.`,
    )
    .argument('[names...]', 'units such as tutorials/kind, or groups such as tutorials; all units by default')
    .option('--list', 'print the units with their durations, and run nothing')
    .option('--resume', 'omit the units that have passed on this commit')
    .addOption(
      new Option('--summary', 'print the stored results, and run nothing').conflicts(['list', 'resume']),
    )
    .exitOverride()
    .action(async (names: string[], { list, summary, resume }: Options, command: Command) => {
      refuseOptionsOfNpm(command, 'test:all');
      const chosen = selectUnits(all, names, command);
      const due = resume ? findDue(chosen) : chosen;
      if (list) return printList(due);
      if (!summary) await runAlone(due, (interruption) => runUnits(due, interruption));
      if (!printSummary(chosen, all.length)) process.exitCode ??= 1;
    });
  await runProgram(program, args);
}

function findDue(units: readonly Unit[]): Unit[] {
  const [{ attempts }, commit] = [readAttempts(), readCommit()];
  return resumed.flatMap((status) =>
    units.filter(({ name }) => judgeUnit(name, attempts, commit).status === status),
  );
}

function printList(units: readonly Unit[]): void {
  const { attempts } = readAttempts();
  const rows = units.map((unit) => ({ name: unit.name, ...expectedTime(unit, attempts) }));
  const sum = rows.reduce((total, { minutes }) => total + minutes, 0);
  const lines = alignColumns(
    rows.map(({ name, minutes, source }) => [name, `${minutes.toFixed(1)} min`, source]),
  );
  console.log([...lines, `Units: ${units.length}. Together about ${Math.round(sum)} min.`].join('\n'));
}

async function runUnits(units: readonly Unit[], interruption: AbortSignal): Promise<void> {
  for (const unit of units) if (!interruption.aborted) await runUnit(unit, interruption);
  if (interruption.aborted) console.log('Interrupted. Add --resume to continue.');
}
