import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { clusterOfMember } from '#contract/database/cluster-names.js';
import { readEvolveRecord } from '#launcher/evolve/evolve-record.js';
import { refuseIncompleteData } from '#launcher/state/data-folder.js';
import { readDataFiles } from '#launcher/state/replace-data.js';
import { findLiveRun, readRunRecord, type RunRecord } from '#launcher/state/run-record.js';
import { isRestoreRunning } from '#launcher/state/shop-lock.js';
import { dataFolderOf, findStateFolder, type StateFolder } from '#launcher/state/state-folder.js';
import { countCopy } from '../aside-sets.js';
import { mebibytes, type ClusterBackup } from '../backup.js';
import { copyClusters, countOrdersOf, packFiles } from '../copy-clusters.js';
import { needsNoGate, type Gates } from '../running-shop.js';
import { clustersOfFolders, listServerFolders } from '../server-copies.js';
import { requireSpace } from '../unpack.js';
import type { BackupSource } from '../write-backup.js';
import {
  findRunningServer,
  listClusters,
  ownShell,
  refuseOwnDatabase,
  volumeOf,
  type StoredCluster,
} from './servers.js';
import { readUpWords, stageOf } from './up-words.js';

/** The shop of a state folder, running or stopped, with the data of all its stages. */
export function findMachineSource(path: string): BackupSource {
  const state = findStateFolder(path);
  if (state === undefined) throw new Failure(`No shop has run in ${path}. Name its folder with --state.`);
  if (isRestoreRunning(state)) throw new Failure('`restore` runs on this shop. Wait for its end.');
  refuseIncompleteData(state);
  const run = readRunRecord(state);
  refuseOwnDatabase(run);
  const stored = listClusters(state, dataFolderOf(state));
  const [first] = stored;
  if (first === undefined)
    throw new Failure(
      `${path} has no databases. For a PostgreSQL of your own, use the tools of its provider.`,
    );
  const found = stored.map((cluster) => ({ ...cluster, primary: findRunningServer(state, cluster) }));
  const running = found.flatMap(({ name, primary }) => (primary ? { name, primary } : []));
  const stopped = found.filter(({ primary }) => primary === undefined);
  refuseUnsteady(state, stopped);
  const files = readDataFiles(state, dataFolderOf(state));
  const stage = stageOf(readUpWords(files));
  return {
    facts: { place: 'machine', stage, postgresMajor: first.major, files },
    countOrders: running.length === 0 ? undefined : () => countOrdersOf(running),
    copy: async (writer, progress) => {
      await requireOpening(state, stopped, progress);
      const before = stopped.map(readControlFile);
      for (const cluster of stopped)
        await progress.step(`copy ${basename(cluster.folder)}, which is stopped`, (report) =>
          writer.add(
            cluster.name,
            () => packFiles(ownShell(basename(cluster.folder)), cluster.folder, ['.']),
            () => report(mebibytes(writer.bytes)),
          ),
        );
      const findGates = (): Promise<Gates> => Promise.resolve(gatesOf(state, run));
      const pausedMs =
        running.length === 0
          ? 0
          : await copyClusters(writer, { stage, clusters: running, findGates }, progress);
      refuseUnsteady(state, stopped);
      const isUnchanged =
        stopped.every((cluster, index) => readControlFile(cluster) === before[index]) &&
        JSON.stringify(listClusters(state, dataFolderOf(state))) === JSON.stringify(stored) &&
        JSON.stringify(readDataFiles(state, dataFolderOf(state))) === JSON.stringify(files);
      if (!isUnchanged)
        throw new Failure('The shop has started, evolved or failed over meanwhile. Try again.');
      return pausedMs;
    },
  };
}

/** A running server has proved that its files are complete. For a stopped server, a copy must open. */
async function requireOpening(
  state: StateFolder,
  stopped: readonly StoredCluster[],
  progress: Progress,
): Promise<void> {
  const volume = volumeOf(state);
  const isStopped = (name: string): boolean => stopped.some(({ folder }) => basename(folder) === name);
  for (const server of await listServerFolders(volume.shell, volume.folder, (name) =>
    isStopped(name) ? name : undefined,
  )) {
    try {
      await requireSpace(volume.postgresShell(server.major), volume.folder, server.bytes);
    } catch {
      // A shop on a full disk, or without its version of PostgreSQL, needs a backup all the more.
      progress.line(
        `! Whether ${server.server} opens is unknown: a trial needs space beside it, and PostgreSQL ${server.major}.`,
      );
      continue;
    }
    const [cluster] = clustersOfFolders([server]) as [ClusterBackup];
    await progress.step(`open a copy of ${server.server}`, () =>
      countCopy(volume, cluster, server.major).catch((error: Error) => {
        throw new Failure(
          `No backup was made, because the data of ${server.server} cannot be opened. ${error.message}`,
        );
      }),
    );
  }
}

/** PostgreSQL changes this file at each start. */
function readControlFile({ folder }: StoredCluster): string {
  return readFileSync(join(folder, 'global/pg_control'), 'hex');
}

/** A running shop may leave only the clusters of its other stages stopped. */
function refuseUnsteady(state: StateFolder, stopped: readonly StoredCluster[]): void {
  const run = findLiveRun(state);
  if (run === undefined || run.phase === 'stopped') return;
  if (run.phase !== 'ready') throw new Failure(`The shop is ${run.phase}. Try again in a moment.`);
  if (readEvolveRecord(state).run !== undefined)
    throw new Failure('`evolve` is moving the data. Try again when it has ended.');
  const servers = run.acts?.targets.filter(({ kind }) => kind === 'postgres') ?? [];
  const down = stopped.find((cluster) => servers.some(({ name }) => clusterOfMember(name) === cluster.name));
  if (down !== undefined)
    throw new Failure(
      `The primary ${basename(down.folder)} is down. Try again when \`status\` shows a primary.`,
    );
}

export function gatesOf(state: StateFolder, run: RunRecord | undefined): Gates {
  const all = (run?.acts?.targets ?? [])
    .filter(({ kind, service }) => kind === 'service' && !needsNoGate(service))
    .map(({ name, service, port }) => ({
      name,
      service,
      shell: ownShell(name),
      address: `127.0.0.1:${port}`,
    }));
  return { all, adminToken: readFileSync(state.adminTokenPath, 'utf8').trim() };
}
