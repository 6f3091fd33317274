/** Reads the ids of the confirmed orders from the databases themselves, whether their servers run or not. */
import { join } from 'node:path';
import { readBackupFolder } from '#backup/machine/backup-folder.js';
import { findRunningServer, listClusters, ownShell, volumeOf } from '#backup/machine/servers.js';
import { clustersOfFolders, listServerFolders } from '#backup/server-copies.js';
import { hasTable, listDatabases, sqlOfServer } from '#backup/sql.js';
import { newUnpackFolder, removeUnpacked, unpackCluster } from '#backup/unpack.js';
import { dataFolderOf } from '#launcher/state/state-folder.js';

async function readIds(sql): Promise<string[]> {
  const ids = [];
  for (const database of await listDatabases(sql))
    if (await hasTable(sql, database, 'orders.orders'))
      ids.push(
        await sql(database, `SELECT string_agg(id::text, ' ') FROM orders.orders WHERE status = 'CONFIRMED'`),
      );
  return ids.join(' ').match(/\S+/g) ?? [];
}

async function readCopy(state, cluster, major): Promise<string[]> {
  const volume = volumeOf(state);
  const folder = newUnpackFolder(volume.folder);
  try {
    return await readIds((await unpackCluster(volume.postgresShell(major), folder, cluster)).sql);
  } finally {
    await removeUnpacked(volume.shell, volume.folder, folder);
  }
}

/** Includes the databases of the stages that do not run. */
export async function ordersInShop(state): Promise<Set<string>> {
  const dataFolder = dataFolderOf(state);
  const ids = [];
  for (const cluster of listClusters(state, dataFolder)) {
    const running = findRunningServer(state, cluster);
    if (running !== undefined) ids.push(await readIds(sqlOfServer(running)));
    else {
      const own = (name) => (join(dataFolder, name) === cluster.folder ? name : undefined);
      const [stopped] = clustersOfFolders(await listServerFolders(ownShell('test'), dataFolder, own));
      ids.push(await readCopy(state, stopped, cluster.major));
    }
  }
  return new Set(ids.flat());
}

export async function ordersInSet(state, name: string): Promise<Set<string>> {
  const { clusters, postgresMajor } = await readBackupFolder(join(dataFolderOf(state), name));
  const ids = [];
  for (const cluster of clusters) ids.push(await readCopy(state, cluster, postgresMajor));
  return new Set(ids.flat());
}
