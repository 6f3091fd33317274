import type { Command } from 'commander';

import { listSecrets, mebibytes } from '#backup/backup.js';
import { findContainerSource } from '#backup/containers/container-shop.js';
import { findMachineSource } from '#backup/machine/backup-source.js';
import { describeOrders, sumOf } from '#backup/sql.js';
import { checkTarget, writeBackup, type BackupSource } from '#backup/write-backup.js';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { addPlaceOptions, findPlace, type Place, type PlaceOptions } from '../backup-place.js';
import { printJson } from '../options.js';

export function addBackup(program: Command): void {
  addPlaceOptions(
    program
      .command('backup')
      .description("write the shop's data to a private file, while the shop keeps serving requests")
      .argument('<file>', 'for example shop.backup; an earlier backup of this name is kept as shop.1.backup'),
  ).action(backUp);
}

async function findSource(place: Place): Promise<BackupSource> {
  if (place.kind === 'machine') return findMachineSource(place.state);
  return findContainerSource(place.kind === 'compose' ? place.shop : await place.shop.open());
}

async function backUp(file: string, { json }: PlaceOptions, command: Command): Promise<void> {
  await checkTarget(file);
  const progress = newProgress({ stream: process.stderr });
  const source = await findSource(await findPlace(command));
  // A shop that cannot count its orders needs a backup all the more.
  const orders = await source.countOrders?.().catch(() => undefined);
  const { backup, bytes, pausedMs, earlierFile } = await writeBackup(file, source, progress);
  const { stage, createdAt, postgresMajor } = backup;
  const secrets = listSecrets(backup);
  if (json)
    return printJson({
      file,
      bytes,
      stage,
      createdAt,
      postgresMajor,
      orders: orders && sumOf(orders),
      pausedMs: Math.round(pausedMs),
      earlierFile,
      secrets,
    });
  const lines = [
    `\n${file} has the shop of stage ${stage}, in ${mebibytes(bytes)}.`,
    ...(orders === undefined ? [] : [`The shop had ${describeOrders(orders)} when the backup began.`]),
    ...(pausedMs > 0
      ? [`Requests waited for ${Math.ceil(pausedMs)} ms, so that no order is half done in it.`]
      : []),
    ...(earlierFile === undefined ? [] : [`The earlier backup of this name is now ${earlierFile}.`]),
    '! Keep the file private. It contains:',
    ...secrets.map((secret) => `  - ${secret}`),
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
}
