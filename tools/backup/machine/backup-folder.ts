/** A stopped shop's state folder as a backup: a copy that the manual of 0.9.0 made, or data that a restore has set aside. */
import { join } from 'node:path';

import { Failure } from '#client/failure.js';
import { isServerFolder, listStore, readDataFiles } from '#launcher/state/replace-data.js';
import { findRunOfOriginal } from '#launcher/state/run-record.js';
import { dataFolderOf, findStateFolder, insideDataFolderOf, readJson } from '#launcher/state/state-folder.js';
import type { Backup } from '../backup.js';
import { clustersOfFolders, listServerFolders } from '../server-copies.js';
import { listClusterNames, ownShell, portOfServer } from './servers.js';
import { readUpWords, stageOf } from './up-words.js';

export async function readBackupFolder(path: string): Promise<Backup> {
  const state = findStateFolder(path);
  if (state === undefined) throw new Failure(`${path} is a folder, but no state folder of a shop.`);
  // A copy that has its databases inside still names the databases of its original, which may have changed since.
  const inside = insideDataFolderOf(state);
  const dataFolder = listClusterNames(inside).length > 0 ? inside : dataFolderOf(state);
  const names = listClusterNames(dataFolder);
  const serverOf = (name: string): string | undefined => (isServerFolder(name) ? name : undefined);
  const servers = names.length === 0 ? [] : await listServerFolders(ownShell(path), dataFolder, serverOf);
  const clusters = clustersOfFolders(servers);
  const [first] = servers;
  if (first === undefined || clusters.length < names.length)
    throw new Failure(`${path} is a state folder without its databases.`);
  const { phase } = (readJson(join(path, 'run.json')) ?? {}) as { phase?: string };
  if (servers.some(({ folder }) => portOfServer(folder)) || (phase && findRunOfOriginal(state)))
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
    clusters,
  };
}
