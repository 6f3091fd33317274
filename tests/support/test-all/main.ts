import { mkdirSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Command, InvalidArgumentError, Option } from 'commander';
import { root } from '#bootstrap/shared/folders.mjs';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { browserParts, ensureSystemParts, onDemandParts } from '#bootstrap/install/system-parts.mjs';
import { alignColumns } from '#rendering/text-table.js';
import { lockShop, ShopInUse } from '#launcher/state/shop-lock.js';
import type { StateFolder } from '#launcher/state/state-folder.js';
import { runProgram } from '../run-program.js';
import { readAttempts, readCommit, resultsFolder } from './results.js';
import { runUnit } from './run-unit.js';
import { judgeUnit, printSummary, type Status } from './summary.js';
import { listUnits, type Unit } from './harnesses.js';

type Shard = readonly [index: number, count: number];
type Options = Partial<Record<'list' | 'summary' | 'resume', true> & { shard: Shard }>;

/** The order of `--resume`. A short run should first reach the units about which the least is known. */
const resumed: Status[] = ['unfinished', 'new', 'skipped', 'failed', 'outdated'];

export async function main(args: readonly string[], findUnits = listUnits, checkout = root): Promise<void> {
  process.chdir(checkout);
  const program = new Command('npm run test:all --')
    .description(`Runs all tests as units, and stores each result and log in ${resultsFolder}/.`)
    .argument('[names...]', 'units such as cluster/drain, or groups such as cluster; all units by default')
    .option('--list', 'print the units with their estimated durations, and run nothing')
    .option('--resume', 'omit the units that have passed on this commit')
    .option('--shard <index/count>', 'take a share of the units by duration, such as 3/8', parseShard)
    .addOption(
      new Option('--summary', 'print the stored results, and run nothing').conflicts(['list', 'resume']),
    )
    .exitOverride()
    .action(async (names: string[], { list, summary, resume, shard = [1, 1] }: Options, command: Command) => {
      const all = findUnits();
      const unknown = names.find((name) => !all.some((unit) => hasName(unit, name)));
      if (unknown !== undefined)
        command.error(`error: no unit or group is called "${unknown}"; --list prints the units`);
      const named = all.filter((unit) => names.length === 0 || names.some((name) => hasName(unit, name)));
      if (shard[1] > named.length) command.error(`error: there are more shards than units (${named.length})`);
      const chosen = takeShard(named, shard);
      const due = resume ? findDue(chosen) : chosen;
      if (list) return printList(due);
      if (!summary) await runUnits(due, findUnits);
      if (
        !printSummary(
          chosen.map(({ name }) => name),
          all.length,
        )
      )
        process.exitCode ??= 1;
    });
  await runProgram(program, args);
}

const hasName = (unit: Unit, name: string): boolean => `${unit.name}/`.startsWith(name.replace(/\/?$/, '/'));
const sumMinutes = (units: readonly Unit[]): number => units.reduce((sum, { minutes }) => sum + minutes, 0);

function parseShard(text: string): Shard {
  const [, index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.map(Number) ?? [];
  if (index < 1 || index > count) throw new InvalidArgumentError('For eight shards, use 1/8 to 8/8.');
  return [index, count];
}

/** Gives each unit, from the longest to the shortest, to the shard with the fewest minutes so far. */
export function takeShard(units: readonly Unit[], [index, count]: Shard): Unit[] {
  const shards = Array.from({ length: count }, (): Unit[] => []);
  for (const unit of units.toSorted((one, other) => other.minutes - one.minutes))
    shards.reduce((least, shard) => (sumMinutes(shard) < sumMinutes(least) ? shard : least)).push(unit);
  return units.filter((unit) => shards[index - 1]?.includes(unit));
}

function findDue(units: readonly Unit[]): Unit[] {
  const [{ attempts }, commit] = [readAttempts(), readCommit()];
  return resumed.flatMap((status) =>
    units.filter(({ name }) => judgeUnit(name, attempts, commit).status === status),
  );
}

function printList(units: readonly Unit[]): void {
  const lines = alignColumns(
    units.map(({ name, minutes }) => [name, `${minutes} min`]),
    'right',
  );
  console.log(
    [...lines, `Units: ${units.length}. Estimate for two cores: ${Math.round(sumMinutes(units))} min.`].join(
      '\n',
    ),
  );
}

async function runUnits(units: readonly Unit[], findUnits: () => Unit[]): Promise<void> {
  // A unit has no terminal in which sudo could ask for a password.
  if (process.stdin.isTTY && units.some(({ command }) => /on-demand|e2e/.test(command.join())))
    for (const parts of [undefined, browserParts, onDemandParts])
      await ensureSystemParts(newProgress(), parts).catch((error: Error) => console.error(error.message));
  const interruption = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(signal, () => {
      process.exitCode = 128 + constants.signals[signal];
      interruption.abort();
    });
  for (const unit of units) {
    const unlock = await waitForTurn(unit, interruption.signal);
    if (unlock === undefined) break;
    // The unit is looked up again, because a commit during the run may have added suites.
    await runUnit(findUnits().find(({ name }) => name === unit.name) ?? unit, interruption.signal).finally(
      unlock,
    );
  }
  if (interruption.signal.aborted) console.log('Interrupted. Add --resume to continue.');
}

/**
 * Runs of Jest have their own ports and folders. The other commands share ports or a Docker engine, so they take turns.
 * @returns the function that ends the turn, or undefined after an interruption
 */
async function waitForTurn(
  { name, command }: Unit,
  interruption: AbortSignal,
): Promise<(() => void) | undefined> {
  const path = join(resultsFolder, 'locks', /\/(test|lint)\.mjs$/.test(command[0] ?? '') ? name : '');
  mkdirSync(path, { recursive: true });
  for (let round = 0; !interruption.aborted; round += 1) {
    try {
      return lockShop({ path } as StateFolder, name);
    } catch (error) {
      if (!(error instanceof ShopInUse)) throw error;
      if (round === 0) console.log(`… ${name} waits for ${error.run} (process ${error.pid})`);
      await delay(200);
    }
  }
  return undefined;
}
