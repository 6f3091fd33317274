import { Option, type Command } from 'commander';

import type { Backup } from '#backup/backup.js';
import { VolumeMove } from '#backup/containers/move-to-volumes.js';
import { restoreInContainers } from '#backup/containers/restore-containers.js';
import { restoreOnMachine } from '#backup/machine/restore-machine.js';
import { openBackup } from '#backup/open-backup.js';
import type { Replacement, Restored, RestoreOptions } from '#backup/restore.js';
import { describeOrders, sumOf } from '#backup/sql.js';
import { newProgress, type Progress } from '#bootstrap/shared/progress.mjs';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import { Release } from '#kube/release.js';
import { stateArgument } from '#launcher/state/state-folder.js';
import { addPlaceOptions, findPlace, type Place, type PlaceOptions } from '../backup-place.js';
import { confirm } from '../confirm.js';
import { findLaunchedShop, FoundShop } from '../find-shop.js';
import { jsonOption, kubeOption, printJson } from '../options.js';
import { checkShop, type Verification } from './verify.js';

interface Options extends PlaceOptions {
  readonly yes?: true;
}

/** All pods of a shop start at once, which takes minutes on two cores. */
const startTimeoutMs = 600_000;

export function addRestore(program: Command): void {
  addPlaceOptions(
    program
      .command('restore')
      .description(
        "replace the shop's data by a backup, start the shop, and verify it; present data is set aside",
      )
      .argument(
        '<backup...>',
        'file of `tristate backup`; or a backup of 0.9.0: its folder, or a .tar.gz of each cluster',
      )
      .option('--yes', 'do not ask before present data is set aside'),
  ).action(restore);
}

export function addMoveToVolumes(program: Command): void {
  program
    .command('move-to-volumes')
    .description(
      'give volumes to the release of --kube, which is closed for some minutes; repeat it after a failure',
    )
    .argument('<file>', 'the backup through which the data passes, for example shop.backup')
    .option(
      '--set <key=value>',
      'value of the volumes, such as persistence.storageClass=fast or persistence.size=5Gi; repeatable',
      (text: string, earlier: string[] | undefined) => [...(earlier ?? []), text],
    )
    .addOption(new Option(kubeOption).hideHelp())
    .addOption(jsonOption())
    .action(moveToVolumes);
}

async function restore(paths: string[], options: Options, command: Command): Promise<void> {
  const progress = newProgress({ stream: process.stderr });
  const backup = await openBackup(paths, progress);
  const place = await findPlace(command);
  const { orders, aside } = await restoreAt(place, backup, {
    progress,
    confirm: (replacement) => confirmReplacement(backup, replacement, options),
  });
  const lines = [`The shop has the ${describeOrders(orders)} of ${backup.name}.`];
  if (aside !== undefined)
    lines.push(
      place.kind === 'machine'
        ? `Its former data is set aside. To return to it: npx tristate restore${stateArgument(place.state)} ${shellWord(aside)}`
        : `Its former data is set aside in ${aside}, in the container of each server.`,
    );
  if (!options.json) process.stdout.write(`\n${lines.join('\n')}\n\n`);
  await endWithVerify(place, options, progress, { orders: sumOf(orders), setAsideIn: aside });
}

async function restoreAt(place: Place, backup: Backup, options: RestoreOptions): Promise<Restored> {
  if (place.kind === 'machine') return restoreOnMachine(backup, place.state, options);
  return restoreInContainers(
    backup,
    place.kind === 'compose' ? place.shop : await place.shop.open(),
    options,
  );
}

function confirmReplacement(
  { name, createdAt }: Backup,
  { restored, present }: Replacement,
  { yes }: Options,
): Promise<void> {
  const time = createdAt === undefined ? '' : `, from ${createdAt.slice(0, 16).replace('T', ' ')} UTC,`;
  const has = present === undefined ? 'data whose orders cannot be counted now' : describeOrders(present);
  process.stderr.write(
    `! The shop has ${has}. ${name}${time} has ${describeOrders(restored)}.\n` +
      '! The shop loses everything that is not in the backup. Its present data is set aside, and not deleted.\n',
  );
  return confirm(yes, 'replace the data', 'Nothing was restored.');
}

async function moveToVolumes(
  file: string,
  options: Options & { set?: string[] },
  command: Command,
): Promise<void> {
  if (command.optsWithGlobals()['kube'] === undefined)
    throw new Failure('Name the release, as in `npx tristate --kube shop/shop move-to-volumes shop.backup`.');
  const other = options.set?.find((text) => !/^persistence\.[^,]*$/.test(text));
  if (other !== undefined) throw new Failure(`--set takes one value of persistence, and not ${other}.`);
  const place = await findPlace(command);
  if (place.kind !== 'kubernetes') throw new Error('--kube has not selected a release');
  const progress = newProgress({ stream: process.stderr });
  const values = (options.set ?? []).flatMap((text) => ['--set', text]);
  const isMoved = await new VolumeMove(place.shop, values, progress).run(file);
  const text = isMoved ? `now has volumes. ${file} stays as a backup` : 'has volumes already';
  if (!options.json) process.stdout.write(`\n${place.release.address} ${text}.\n\n`);
  await endWithVerify(place, options, progress, { isMoved });
}

async function openShop(place: Place): Promise<FoundShop> {
  if (place.kind === 'machine') return findLaunchedShop(place.state);
  if (place.kind === 'compose') {
    const { url, adminToken } = await place.shop.findAccess();
    return new FoundShop(url, adminToken, undefined);
  }
  const release = await Release.find(place.release.address, place.shop.context);
  const [short] = release.shortWorkloads;
  if (short !== undefined)
    throw new Failure(`${short.name} has ${short.ready} of ${short.wanted} pods ready.`);
  return new FoundShop(await release.openFrontDoor(), release.adminToken, undefined);
}

/** Waits until the shop can answer. An answer that an invariant is violated is final. */
async function endWithVerify(
  place: Place,
  options: Options,
  progress: Progress,
  result: object,
): Promise<void> {
  let shop: FoundShop | undefined;
  let reason = '';
  const attempt = async (report: (text: string) => void): Promise<Verification | undefined> => {
    try {
      shop ??= await openShop(place);
      const waiting = (await shop.control.database.readAll().catch(() => [])).find(
        ({ primary, waiting: wait }) => primary === null || wait,
      );
      if (waiting !== undefined) throw new Failure('The primary waits for a replica.');
      return await checkShop(shop, options);
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      [reason = ''] = error.message.split('\n');
      report(reason);
      return undefined;
    }
  };
  const verification = await progress.step(
    'verify',
    (report) => waitFor(() => attempt(report), { timeoutMs: startTimeoutMs, intervalMs: 1_000 }),
    (found) => found?.result.ok === true,
  );
  if (verification === undefined)
    throw new Failure(`The data is in place, but the shop does not answer, so it is not verified. ${reason}`);
  if (options.json) printJson({ ...result, verify: verification.result });
  else process.stdout.write(`${verification.lines.join('\n')}\n`);
  process.exitCode = verification.result.ok ? 0 : 1;
}
