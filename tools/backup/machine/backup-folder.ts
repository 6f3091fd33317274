/** A stopped shop's state folder as a backup: a copy that the manual of 0.9.0 made, or data that a restore has set aside. */
import { execFileSync } from 'node:child_process';
import { basename, join } from 'node:path';

import { Failure } from '#client/failure.js';
import { listStore, readDataFiles } from '#launcher/state/replace-data.js';
import { findRunOfOriginal } from '#launcher/state/run-record.js';
import { dataFolderOf, findStateFolder, insideDataFolderOf, readJson } from '#launcher/state/state-folder.js';
import type { Archive, Backup } from '../backup.js';
import { packFiles } from '../copy-clusters.js';
import { listClusterNames, listClusters, ownShell, portOfServer, type StoredCluster } from './servers.js';
import { readUpWords, stageOf } from './up-words.js';

export function archiveOfStopped({ folder }: StoredCluster): Archive {
  return () => packFiles(ownShell(basename(folder)), folder, ['.']);
}

export function readBackupFolder(path: string): Backup {
  const state = findStateFolder(path);
  if (state === undefined) throw new Failure(`${path} is a folder, but no state folder of a shop.`);
  // A copy that has its databases inside still names the databases of its original, which may have changed since.
  const inside = insideDataFolderOf(state);
  const dataFolder = listClusterNames(inside).length > 0 ? inside : dataFolderOf(state);
  const clusters = listClusters(state, dataFolder);
  const [first] = clusters;
  if (first === undefined) throw new Failure(`${path} is a state folder without its databases.`);
  const { phase } = (readJson(join(path, 'run.json')) ?? {}) as { phase?: string };
  if (clusters.some(({ folder }) => portOfServer(folder)) || (phase && findRunOfOriginal(state)))
    throw new Failure(
      `${path} belongs to a running shop, or was copied from it. Use \`tristate backup\` on that shop.`,
    );
  const files = readDataFiles(state, dataFolder);
  return {
    name: path,
    places: ['machine'],
    stage: stageOf(readUpWords(files)),
    postgresMajor: first.major,
    files,
    store: listStore(dataFolder),
    clusters: clusters.map((cluster) => ({
      name: cluster.name,
      archives: [archiveOfStopped(cluster)],
      unpackedBytes:
        Number.parseInt(execFileSync('du', ['-sk', cluster.folder], { encoding: 'utf8' })) * 1024,
    })),
  };
}
