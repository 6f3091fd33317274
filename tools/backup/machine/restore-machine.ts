/** Restores a backup into a state folder, and starts its shop. */
import { join } from 'node:path';
import { parse } from 'yaml';

import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { memberName, serverName } from '#contract/database/cluster-names.js';
import {
  readClusterRecord,
  recordPathOf,
  writeClusterRecord,
  type ClusterRecord,
} from '#database/postgres/cluster-record.js';
import type { Values } from '#launcher/plan/topology.js';
import { findMissingData, makeDataFolder } from '#launcher/state/data-folder.js';
import { finishReplacement, listStore, readDataFiles, replaceData } from '#launcher/state/replace-data.js';
import { readRestoreNote, writeRestoreNote, type RestoreNote } from '#launcher/state/restore-note.js';
import { findLiveRun, readRunRecord } from '#launcher/state/run-record.js';
import { lockForRestore } from '#launcher/state/shop-lock.js';
import {
  dataFolderOf,
  openStateFolder,
  recordDataFolder,
  stateArgument,
  type StateFolder,
} from '#launcher/state/state-folder.js';
import { findSystemUser } from '#launcher/system/system-user.js';
import type { AsideSet, Volume } from '../aside-sets.js';
import type { Backup } from '../backup.js';
import type { RestoreSite, Unpacked } from '../restore.js';
import type { RunningShop } from '../running-shop.js';
import { Shell, type Words } from '../shell.js';
import { countOrders, joinCounts, sqlOfFolder, sqlOfServer, type OrderCounts } from '../sql.js';
import { beginEpoch, newUnpackFolder, requireSpace, unpackCluster, type UnpackedCluster } from '../unpack.js';
import { readBackupFolder } from './backup-folder.js';
import { gatesOf } from './backup-source.js';
import {
  findPostgres,
  findRunningServer,
  listClusterNames,
  listClusters,
  ownShell,
  postgresShell,
  refuseOwnDatabase,
  volumeOf,
} from './servers.js';
import { cli, startRestored, stopShop } from './start-restored.js';
import {
  describeShape,
  hasUpWords,
  joinUpWords,
  readUpWords,
  stageOf,
  withoutPlace,
  withUpWords,
} from './up-words.js';

export class MachineSite implements RestoreSite {
  /** The options of `up` for the backup that this process has unpacked. */
  private words: Words | undefined;

  constructor(
    private readonly state: StateFolder,
    private readonly progress: Progress,
  ) {}

  get volumes(): readonly Volume[] {
    return [volumeOf(this.state)];
  }

  /** Also completes the replacement of a restore that was killed. */
  lock(): Promise<AsyncDisposable> {
    using cleanup = new DisposableStack();
    cleanup.defer(lockForRestore(this.state));
    if (findLiveRun(this.state) === undefined) finishReplacement(this.state);
    const held = cleanup.move();
    return Promise.resolve({ [Symbol.asyncDispose]: () => Promise.resolve(held.dispose()) });
  }

  readNote(): Promise<RestoreNote | undefined> {
    return Promise.resolve(readRestoreNote(this.state));
  }

  writeNote(note: RestoreNote | undefined): Promise<void> {
    return Promise.resolve(writeRestoreNote(this.state, note));
  }

  openSet({ name }: AsideSet): Promise<Backup> {
    return readBackupFolder(join(dataFolderOf(this.state), name));
  }

  async unpack(backup: Backup): Promise<Unpacked> {
    const { state, progress } = this;
    const shell = postgresShell('this machine', findPostgres(backup.postgresMajor ?? 0, backup.name));
    const words = chooseUpWords(backup, state);
    const copies = 1 + (await checkUpWords(words, backup));
    if (findLiveRun(state) === undefined) openStopped(state);
    const bytes = backup.clusters.reduce((sum, one) => sum + one.unpackedBytes, 0);
    await requireSpace(shell, dataFolderOf(state), copies * bytes);
    const folder = newUnpackFolder(dataFolderOf(state));
    const unpacked = new Map<string, UnpackedCluster>();
    for (const cluster of backup.clusters) {
      const name = cluster.name ?? '';
      const target = join(folder, 'data', memberName(name, 1));
      const work = (report: (text: string) => void): Promise<UnpackedCluster> =>
        unpackCluster(shell, target, cluster, { report });
      unpacked.set(name, await progress.step(`unpack ${serverName(name)}`, work));
    }
    const replace = async ({ aside }: RestoreNote): Promise<void> => {
      // From now on the note refuses `up`, so no shop starts on the folder meanwhile.
      if (readRunRecord(state) === undefined) await stopShop(state);
      else await progress.step('stop the shop', () => stopShop(state));
      this.words = words;
      await progress.step('replace the data', () => install(state, folder, unpacked, backup, words, aside));
    };
    return { clusters: [...unpacked.values()], replace };
  }

  hasData(): Promise<boolean> {
    return Promise.resolve(listClusterNames(dataFolderOf(this.state)).length > 0);
  }

  /** `up` may have started the shop at any time. */
  isClosed(): Promise<boolean> {
    return Promise.resolve(false);
  }

  async countOrders(): Promise<OrderCounts> {
    const { state } = this;
    const counts = listClusters(state, dataFolderOf(state)).map((cluster) => {
      const running = findRunningServer(state, cluster);
      if (running !== undefined) return countOrders(sqlOfServer(running));
      const { folder, major } = cluster;
      return countOrders(sqlOfFolder(postgresShell(folder, findPostgres(major, folder)), folder));
    });
    return joinCounts(await Promise.all(counts));
  }

  start(): Promise<void> {
    const { state } = this;
    return startRestored(
      state,
      this.words ?? readUpWords(readDataFiles(state, dataFolderOf(state))),
      this.progress,
    );
  }

  /** One rename moves all data, so the set does not exist yet. */
  async cancel(): Promise<void> {
    writeRestoreNote(this.state, undefined);
    await this.start();
  }

  findRunning(): Promise<RunningShop> {
    const { state } = this;
    const run = findLiveRun(state);
    const clusters = listClusters(state, dataFolderOf(state)).flatMap((cluster) => {
      const primary = findRunningServer(state, cluster);
      return primary === undefined ? [] : { name: cluster.name, primary };
    });
    return Promise.resolve({
      stage: run?.stage ?? 0,
      clusters,
      findGates: () => Promise.resolve(gatesOf(state, run)),
    });
  }
}

/** Databases that are gone, or that belong to the original of a copied folder, are not this folder's to replace. */
function openStopped(state: StateFolder): void {
  if (findMissingData(state) !== undefined) recordDataFolder(state, undefined);
  makeDataFolder(openStateFolder(state.path), findSystemUser());
}

/**
 * A shop keeps its own values if they open the backup's databases, and otherwise gets the backup's values. For a running
 * shop, a file of another shape is more likely the wrong file.
 */
function chooseUpWords({ name, files = {}, isOwnSet = false }: Backup, state: StateFolder): Words {
  const ofBackup = readUpWords(files);
  const run = findLiveRun(state);
  refuseOwnDatabase(run);
  if (listClusterNames(dataFolderOf(state)).length === 0) return withoutPlace(ofBackup);
  const own = readDataFiles(state, dataFolderOf(state));
  if (!hasUpWords(own) && (run === undefined || run.stage === stageOf(ofBackup)))
    return withoutPlace(ofBackup);
  const present = readUpWords(own);
  if (describeShape(present) === describeShape(ofBackup)) return present;
  if (run === undefined || isOwnSet) return joinUpWords(ofBackup, present);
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

async function install(
  state: StateFolder,
  folder: string,
  unpacked: ReadonlyMap<string, UnpackedCluster>,
  { files = {}, store: storeOfBackup }: Backup,
  words: Words,
  aside: string,
): Promise<void> {
  for (const [name, cluster] of unpacked) {
    const present = readPresentRecord(state, name);
    const latest = Math.max(cluster.epoch, present?.epoch ?? 0);
    if (latest === 0) continue;
    // The store gets a record before the file and the servers do, so a crash can leave the store one epoch ahead.
    const [epoch, primary] = [latest + 2, memberName(name, 1)];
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
  if (store.length > 0) await ownShell('cp').run(['cp', '-aL', ...store, join(folder, 'data')]);
  replaceData(state, folder, withUpWords(files, words), aside);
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
