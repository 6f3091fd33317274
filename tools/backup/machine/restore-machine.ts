/** Restores a backup into a state folder, and starts its shop. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { parse } from 'yaml';

import { Failure } from '#client/failure.js';
import { memberName, serverName } from '#contract/database/cluster-names.js';
import {
  readClusterRecord,
  recordPathOf,
  writeClusterRecord,
  type ClusterRecord,
} from '#database/postgres/cluster-record.js';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import type { Values } from '#launcher/plan/topology.js';
import { repositoryRoot } from '#launcher/repository.js';
import { endLauncher, endLeftOvers } from '#launcher/shop/left-overs.js';
import { OwnRun } from '#launcher/shop/own-run.js';
import { findMissingData, makeDataFolder } from '#launcher/state/data-folder.js';
import { finishReplacement, listStore, readDataFiles, replaceData } from '#launcher/state/replace-data.js';
import { findLiveRun, readRunRecord } from '#launcher/state/run-record.js';
import { lockForRestore } from '#launcher/state/shop-lock.js';
import {
  dataFolderOf,
  findStateFolder,
  openStateFolder,
  recordDataFolder,
  stateArgument,
  type StateFolder,
} from '#launcher/state/state-folder.js';
import { findSystemUser } from '#launcher/system/system-user.js';
import { requirePlace, type Backup } from '../backup.js';
import { newAsideName, requireOrders, type Restored, type RestoreOptions } from '../restore.js';
import { Shell, type Words } from '../shell.js';
import { countOrders, joinCounts, sqlOfFolder, sqlOfServer, type OrderCounts } from '../sql.js';
import {
  beginEpoch,
  newUnpackFolder,
  removeUnpacked,
  requireSpace,
  unpackCluster,
  type UnpackedCluster,
} from '../unpack.js';
import {
  findPostgres,
  findRunningServer,
  listClusterNames,
  listClusters,
  ownShell,
  postgresShell,
  refuseOwnDatabase,
} from './servers.js';
import {
  describeShape,
  joinUpWords,
  onFreePort,
  readUpWords,
  stageOf,
  withoutPlace,
  withUpWords,
} from './up-words.js';

const cli = [process.execPath, join(repositoryRoot, 'bootstrap/cli.mjs')] as const;

export async function restoreOnMachine(
  backup: Backup,
  path: string,
  { progress, confirm }: RestoreOptions,
): Promise<Restored> {
  requirePlace(backup, 'machine');
  const shell = postgresShell('this machine', findPostgres(backup.postgresMajor ?? 0, backup.name));
  const found = findStateFolder(path);
  if (found !== undefined && findLiveRun(found) === undefined) finishReplacement(found);
  const words = chooseUpWords(backup, found);
  const copies = 1 + (await checkUpWords(words, backup));
  const state = found && readRunRecord(found) ? found : openStopped(path);
  using cleanup = new DisposableStack();
  cleanup.defer(lockForRestore(state));
  const dataFolder = dataFolderOf(state);
  await removeUnpacked(ownShell(shell.name), dataFolder);
  await requireSpace(
    shell,
    dataFolder,
    copies * backup.clusters.reduce((sum, one) => sum + one.unpackedBytes, 0),
  );
  const folder = newUnpackFolder(dataFolder);
  const unpacked = new Map<string, UnpackedCluster>();
  let aside: string | undefined;
  let start = words;
  try {
    for (const cluster of backup.clusters) {
      const name = cluster.name ?? '';
      const target = join(folder, 'data', memberName(name, 1));
      const work = (report: (text: string) => void): Promise<UnpackedCluster> =>
        unpackCluster(shell, target, cluster, () => undefined, report);
      unpacked.set(name, await progress.step(`unpack ${serverName(name)}`, work));
    }
    const restored = joinCounts([...unpacked.values()].map(({ orders }) => orders));
    if (listClusterNames(dataFolder).length > 0)
      await confirm({ restored, present: await countShopOrders(state).catch(() => undefined) });
    if (readRunRecord(state) !== undefined) await progress.step('stop the shop', () => stopShop(state));
    start = await onFreePort(words);
    aside = await progress.step('replace the data', () => install(state, folder, unpacked, backup, start));
  } finally {
    await removeUnpacked(ownShell(shell.name), dataFolder, folder);
  }
  await startShop(state, start, aside);
  const orders = joinCounts([...unpacked.values()].map((one) => one.orders));
  requireOrders(orders, await countShopOrders(state));
  return { orders, aside };
}

/** Databases that are gone, or that belong to the original of a copied folder, are not this folder's to replace. */
function openStopped(path: string): StateFolder {
  const found = findStateFolder(path);
  if (found !== undefined && findMissingData(found) !== undefined) recordDataFolder(found, undefined);
  const state = openStateFolder(path);
  makeDataFolder(state, findSystemUser());
  return state;
}

/** A shop keeps its own values if they open the backup's databases. A stopped shop otherwise gets the backup's values. */
function chooseUpWords({ name, files = {} }: Backup, state: StateFolder | undefined): Words {
  const ofBackup = readUpWords(files);
  if (state === undefined) return withoutPlace(ofBackup);
  const run = findLiveRun(state);
  refuseOwnDatabase(run);
  if (listClusterNames(dataFolderOf(state)).length === 0) return withoutPlace(ofBackup);
  const present = readUpWords(readDataFiles(state, dataFolderOf(state)));
  if (describeShape(present) === describeShape(ofBackup)) return present;
  if (run === undefined) return joinUpWords(ofBackup, present);
  throw new Failure(
    `${name} is from ${describeShape(ofBackup)}, and the shop runs at ${describeShape(present)}.\n` +
      `If this is the right file, stop the shop with \`npx tristate down${stateArgument(state.path)}\`. The restore then starts it as it was at the backup.`,
  );
}

/** @returns the number of replicas @throws Failure if the shop cannot start with these options */
async function checkUpWords(words: Words, { name }: Backup): Promise<number> {
  const shell = new Shell({ name: `The shop of ${name} cannot start here` });
  const values = await shell.run([...cli, 'up', ...words, '--dry-run']).catch((error: Error) => {
    throw new Failure(
      `${error.message}\nStart a shop of ${describeShape(words)} with your values, and restore into it.`,
    );
  });
  return (parse(values) as Values).postgres.replicas;
}

async function countShopOrders(state: StateFolder): Promise<OrderCounts> {
  const counts = listClusters(state, dataFolderOf(state)).map((cluster) => {
    const running = findRunningServer(state, cluster);
    if (running !== undefined) return countOrders(sqlOfServer(running));
    const { folder, major } = cluster;
    return countOrders(sqlOfFolder(postgresShell(folder, findPostgres(major, folder)), folder));
  });
  return joinCounts(await Promise.all(counts));
}

async function stopShop(state: StateFolder): Promise<void> {
  const run = findLiveRun(state);
  if (run !== undefined) await endLauncher(run.launcher);
  await endLeftOvers(state);
}

/** Claims the state folder as a launcher does, so that no shop starts on it meanwhile. */
async function install(
  state: StateFolder,
  folder: string,
  unpacked: ReadonlyMap<string, UnpackedCluster>,
  { files = {}, store: storeOfBackup }: Backup,
  words: Words,
): Promise<string | undefined> {
  const claim = new OwnRun(state, { stage: stageOf(words), url: '' });
  await claim.claim(() => undefined);
  try {
    for (const [name, cluster] of unpacked) {
      const present = readPresentRecord(state, name);
      // The store gets a record before the file does, so a crash can leave the store one epoch ahead.
      const latest = Math.max(cluster.epoch, present === undefined ? 0 : present.epoch + 1);
      if (latest === 0) continue;
      const [epoch, primary] = [latest + 1, memberName(name, 1)];
      await beginEpoch(cluster, epoch, primary);
      writeClusterRecord(recordPathOf(join(folder, 'cluster.json'), name), {
        epoch,
        primary,
        phase: 'steady',
        mode: present?.mode ?? 'hot',
        synchronous: 'flush',
        synchronousReplicas: [primary],
        cloneOrders: {},
        history: [],
      });
    }
    const store = storeOfBackup ?? listKeptStore(state, words, [...unpacked.keys()]);
    if (store.length > 0) await ownShell('cp').run(['cp', '-a', ...store, join(folder, 'data')]);
    return replaceData(state, folder, withUpWords(files, words), newAsideName());
  } finally {
    claim.release();
  }
}

/**
 * The shop keeps its store, which has the operator's settings. The store also has a record of each cluster, which yields
 * only to a later epoch. So the store must describe the same clusters as the backup, and their epochs must be known.
 */
function listKeptStore(state: StateFolder, words: Words, clusters: readonly string[]): string[] {
  const dataFolder = dataFolderOf(state);
  const isKept =
    describeShape(readUpWords(readDataFiles(state, dataFolder))) === describeShape(words) &&
    clusters.every((name) => readPresentRecord(state, name) !== undefined);
  return isKept ? listStore(dataFolder) : [];
}

/** A damaged record must not prevent the restore that replaces it. */
function readPresentRecord(state: StateFolder, cluster: string): ClusterRecord | undefined {
  try {
    return readClusterRecord(recordPathOf(state.clusterRecordPath, cluster));
  } catch {
    return undefined;
  }
}

/** The output of `up` goes to stderr, like all progress. */
async function startShop(state: StateFolder, words: Words, aside: string | undefined): Promise<void> {
  const [program, ...args] = [...cli, 'up', ...words, '--detach', '--state', state.path];
  const [exitCode] = (await once(spawn(program, args, { stdio: ['ignore', 2, 2] }), 'exit')) as [
    number | null,
  ];
  if (exitCode === 0) return;
  throw new Failure(
    `The backup's data is in place${aside === undefined ? '' : `, and the former data is in ${aside}`}, but the shop has not started. To try again:\n` +
      `  npx tristate up${stateArgument(state.path)} ${words.map(shellWord).join(' ')} --detach`,
  );
}
