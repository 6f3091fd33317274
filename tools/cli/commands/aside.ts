import type { Command } from 'commander';

import { deleteSet, findSets, type AsideSet } from '#backup/aside-sets.js';
import { countSets, requireSet } from '#backup/restore.js';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { explainInterruption, type RestoreNote } from '#launcher/state/restore-note.js';
import {
  addPlaceOptions,
  commandAt,
  findPlace,
  openSite,
  setNameIn,
  type Place,
  type PlaceOptions,
} from '../backup-place.js';
import { confirm } from '../confirm.js';
import { printJson } from '../options.js';
import { describeSets, describeSpace, setAsJson } from '../reports/aside-text.js';

interface Options extends PlaceOptions {
  readonly delete?: string[];
  readonly yes?: true;
}

export function addAside(program: Command): void {
  addPlaceOptions(
    program
      .command('aside')
      .description(
        'list the sets of data that restores and failovers have set aside, with date, orders and size',
      )
      .option('--delete <set...>', 'delete these sets for good')
      .option('--yes', 'do not ask before the sets are deleted'),
  ).action(aside);
}

/** The set of a restore that has not put the backup in place yet. It has the shop's only data, or a part of it. */
const isInUse = ({ name }: AsideSet, note: RestoreNote | undefined): boolean =>
  name === note?.aside && note.phase !== 'installed';

async function aside(options: Options, command: Command): Promise<void> {
  const progress = newProgress({ stream: process.stderr });
  const place = await findPlace(command);
  const stopped = place.kind === 'compose' ? place.shop.servers.find(({ start }) => start) : undefined;
  if (stopped !== undefined)
    throw new Failure(
      `${stopped.name} is stopped, and has a part of each set. Start it with \`docker compose up --detach\`.`,
    );
  const site = await openSite(place, progress);
  await using _lock = await site.lock();
  const note = await site.readNote();
  const found = await findSets(site.volumes);
  const commandOf = commandAt(place);
  if (note !== undefined && note.isReported !== true && (note.phase !== 'installed' || found.length > 0))
    progress.line(`! ${explainInterruption(note, (words) => commandOf(['restore', ...words]))}`);
  const names = new Set(options.delete?.map((path) => setNameIn(place, path) ?? path));
  const chosen = options.delete ? [...names].map((name) => requireSet(found, name, commandOf)) : found;
  // Some servers may have yet to move their data into the set, so its count could be too low.
  const isWhole = (set: AsideSet): boolean => !isInUse(set, note) || note?.phase === 'moved';
  const counted = await countSets(chosen.filter(isWhole), progress);
  const sets = chosen.map((set) => counted.find(({ name }) => name === set.name) ?? set);
  if (options.delete === undefined) return list(place, sets, options);
  const used = sets.find((set) => isInUse(set, note));
  if (used !== undefined) throw new Failure(`${used.name} has the shop's only data, so nothing was deleted.`);
  process.stderr.write(
    `\n${describeSets(sets)}\n\n! This deletes the data above for good. The running data stays.\n`,
  );
  await confirm(options.yes, 'delete this data', 'Nothing was deleted.');
  for (const set of sets) await progress.step(`delete ${set.name}`, () => deleteSet(set));
  if (options.json) printJson({ deleted: sets.map(setAsJson) });
}

function list(place: Place, sets: readonly AsideSet[], { json }: Options): void {
  if (json) return printJson({ sets: sets.map(setAsJson) });
  const commandOf = commandAt(place);
  const lines =
    sets.length === 0
      ? ['No data is set aside.']
      : [
          `\n${describeSets(sets)}\n\n${describeSpace(sets)}`,
          `To return to a set: ${commandOf(['restore', 'SET'])}`,
          `To delete a set:    ${commandOf(['aside', '--delete', 'SET'])}`,
        ];
  process.stdout.write(`${lines.join('\n')}\n`);
}
