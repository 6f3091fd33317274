import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Option, type Command } from 'commander';

import type { AsideSet } from '#backup/aside-sets.js';
import { requirePlace } from '#backup/backup.js';
import { VolumeMove } from '#backup/containers/move-to-volumes.js';
import { openBackup } from '#backup/open-backup.js';
import {
  restore,
  startTimeoutMs,
  type Replacement,
  type Restored,
  type RestoreOptions,
} from '#backup/restore.js';
import { describeOrders, sumOf } from '#backup/sql.js';
import { newProgress, type Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import { Release } from '#kube/release.js';
import { repairIdentity } from '#launcher/state/repair-identity.js';
import { openStateFolder } from '#launcher/state/state-folder.js';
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
import { findLaunchedShop, FoundShop } from '../find-shop.js';
import { jsonOption, kubeOption, printJson } from '../options.js';
import { describeSets, describeSpace, ordersOfSet, setAsJson, utcMinute } from '../reports/aside-text.js';
import { checkShop, type Verification } from './verify.js';

interface Options extends PlaceOptions {
  readonly yes?: true;
}

export function addRestore(program: Command): void {
  addPlaceOptions(
    program
      .command('restore')
      .description(
        "replace the shop's data by a backup, start the shop, and verify it; present data is set aside",
      )
      .argument(
        '<backup...>',
        'file of `tristate backup`; a set that `tristate aside` lists; or a backup of 0.9.0: its folder, or a .tar.gz of each cluster',
      )
      .option('--yes', 'do not ask before present data is set aside'),
  ).action(restoreCommand);
}

export function addMoveToVolumes(program: Command): void {
  program
    .command('move-to-volumes')
    .description(
      'give volumes to the release of --kube, with some minutes of downtime; repeat it after a failure',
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

async function restoreCommand(paths: string[], options: Options, command: Command): Promise<void> {
  const progress = newProgress({ stream: process.stderr });
  const place = await findPlace(command);
  if (place.kind === 'machine' && repairIdentity(place.state))
    progress.line(
      `! ${join(place.state, 'identity.json')} was damaged or missing, and has been written again.`,
    );
  const setName = paths.length === 1 ? setNameIn(place, paths[0] ?? '') : undefined;
  const source = setName ?? (await openBackup(paths, progress));
  if (typeof source !== 'string') {
    requirePlace(source, place.kind);
    if (place.kind === 'machine' && !existsSync(join(place.state, 'secrets'))) openStateFolder(place.state);
  }
  const site = await openSite(place, progress);
  const commandOf = commandAt(place);
  await restore(site, source, {
    progress,
    commandOf,
    sources: setName === undefined ? paths.map((path) => resolve(path)) : [setName],
    confirm: (replacement) => confirmReplacement(replacement, options),
    report: async (restored) => {
      const [former] = restored.own;
      if (!options.json)
        process.stdout.write(`\n${describeRestored(restored, setName ?? paths.join(', '), commandOf)}\n\n`);
      await endWithVerify(place, options, progress, {
        orders: sumOf(restored.orders),
        setAsideIn: former && `${site.volumes[0]?.folder}/${former.name}`,
        sets: restored.all.map(setAsJson),
      });
    },
  });
}

function describeRestored(
  { outcome, orders, own, all }: Restored,
  name: string,
  commandOf: RestoreOptions['commandOf'],
): string {
  const has = describeOrders(orders);
  const [former, ...later] = own;
  const results = {
    replaced: `The shop has the ${has} of ${name}.`,
    continued: `The shop has the ${has} of ${name}, which the interrupted restore had put in place.`,
    kept: `The interrupted restore is cancelled, and the shop keeps its ${has}.`,
  };
  const lines = [results[outcome]];
  const returnTo = (set: AsideSet): string => commandOf(['restore', set.name]);
  if (former !== undefined) {
    const data =
      later.length === 0
        ? 'Its former data'
        : `Its data from before the interrupted restore of ${utcMinute(former.setAsideAt)}`;
    lines.push(`${data}, with ${ordersOfSet(former)}, is set aside. To return to it: ${returnTo(former)}`);
  }
  for (const set of later)
    lines.push(
      `The data that it has had since then, with ${ordersOfSet(set)}, is set aside too. For that data instead: ${returnTo(set)}`,
    );
  if (all.length > 1) lines.push(`\n${describeSets(all)}\n`);
  if (all.length > 0) lines.push(`${describeSpace(all)} To list or delete sets: ${commandOf(['aside'])}`);
  return lines.join('\n');
}

function confirmReplacement({ backup, restored, present }: Replacement, { yes }: Options): Promise<void> {
  const { name, createdAt } = backup;
  const time = createdAt === undefined ? '' : `, from ${utcMinute(createdAt)},`;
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
