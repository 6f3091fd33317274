/** A stopped cluster whose primary has lost its data folder. */
import { existsSync, readdirSync } from 'node:fs';

import { Failure } from '#client/failure.js';
import { clusterOfMember } from '#contract/database/cluster-names.js';
import {
  readClusterRecord,
  recordPathOf,
  writeClusterRecord,
  type ClusterRecord,
} from '#database/postgres/cluster-record.js';
import { beginEpoch } from '#protocols/failover/choose-primary.js';
import { isNewCluster } from '#protocols/failover/decide-start.js';
import type { DataFolders } from '../state/data-folder.js';
import { dataFolderOf, stateArgument, type StateFolder } from '../state/state-folder.js';
import { inspectFolder, serverFolder } from './server-folder.js';

/**
 * Returns the primary if it has its data, or if the cluster is new. Otherwise it returns a replica, provided that the
 * database failover can promote a replica by itself.
 *
 * @throws Failure with the ways out, because a new primary would replace the shop's data with an empty database
 */
export function findServerWithData(
  state: StateFolder,
  folders: DataFolders,
  members: readonly string[],
  { primary, epoch, mode, synchronousReplicas }: ClusterRecord,
): string {
  const hasData = (name: string): boolean => inspectFolder(serverFolder(folders, name)).exists;
  if (hasData(primary)) return primary;
  // This start may have fewer replicas than the run that has left the data.
  const stored = storedServers(folders.dataFolder, clusterOfMember(primary));
  const survivor = [...synchronousReplicas, ...stored].find(hasData);
  if (survivor === undefined && isNewCluster({ epoch, synchronousReplicas })) return primary;
  const lost = [...new Set([primary, ...synchronousReplicas])].filter((name) => !hasData(name));
  if (survivor !== undefined && mode === 'hot' && synchronousReplicas.every(hasData)) {
    const absent = [survivor, ...synchronousReplicas].find((name) => !members.includes(name));
    if (absent === undefined) return survivor;
    throw new Failure(
      `The data of the primary ${primary} is missing, and ${absent} has a copy. ` +
        'Start the shop once with its former stage and postgres.replicas, so that a replica takes over.',
    );
  }
  const where = stateArgument(state.path);
  throw new Failure(
    `The data of ${lost.join(' and ')} is missing in ${folders.dataFolder}, and may have had the only copy of confirmed orders. ` +
      (survivor === undefined
        ? `Restore it, or start afresh:\n  npx tristate down --delete-data${where}`
        : `Restore it, or continue with the data of ${survivor}:\n  npx tristate database failover --force --to ${survivor}${where}`),
  );
}

/**
 * Records a forced promotion in a stopped shop, whose next start completes it. The logs of stopped servers cannot be
 * compared, so all other servers set their data aside.
 *
 * @param confirm gets the other servers, and throws to cancel
 * @returns the new epoch
 */
export async function forceAtNextStart(
  state: StateFolder,
  name: string,
  confirm: (others: readonly string[]) => Promise<void>,
): Promise<number> {
  const cluster = clusterOfMember(name);
  const path = recordPathOf(state.clusterRecordPath, cluster);
  const record = readClusterRecord(path);
  const dataFolder = dataFolderOf(state);
  const stored = storedServers(dataFolder, cluster);
  if (record === undefined || !stored.includes(name))
    throw new Failure(`${name} has no data in ${dataFolder}.`);
  if (name === record.primary) throw new Failure(`${name} is the primary.`);
  const passedOver = [...new Set([record.primary, ...record.synchronousReplicas, ...stored])].filter(
    (one) => one !== name,
  );
  await confirm(passedOver);
  const forced = beginEpoch(record, { name, isLossless: false, passedOver });
  writeClusterRecord(path, forced);
  return forced.epoch;
}

function storedServers(dataFolder: string, cluster: string): string[] {
  const names = existsSync(dataFolder) ? readdirSync(dataFolder) : [];
  return names.filter((name) => /postgres-\d+$/.test(name) && clusterOfMember(name) === cluster);
}
