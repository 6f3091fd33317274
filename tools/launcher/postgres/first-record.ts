import {
  readClusterRecord,
  writeClusterRecord,
  type ClusterRecord,
} from '#database/postgres/cluster-record.js';

import { Failure } from '#client/failure.js';
import type { DataFolders } from '../state/data-folder.js';
import { inspectFolder, serverFolder } from './server-folder.js';

/** Record of the cluster. If there is none, the only server that was not a replica becomes the primary. */
export function readOrMakeRecord(
  path: string,
  folders: DataFolders,
  members: readonly string[],
  modes: Pick<ClusterRecord, 'mode' | 'synchronous'>,
): ClusterRecord {
  const found = readClusterRecord(path);
  if (found !== undefined) return found;
  const primaries = members.filter((member) => {
    const { exists, isStandby } = inspectFolder(serverFolder(folders, member));
    return exists && !isStandby;
  });
  const [primary = members[0] ?? ''] = primaries;
  if (primaries.length > 1) {
    throw new Failure(
      `${path} is missing, and each of ${primaries.join(', ')} was a primary. Delete the data of the outdated servers.`,
    );
  }
  const record: ClusterRecord = {
    epoch: 1,
    primary,
    phase: 'steady',
    ...modes,
    synchronousReplicas: [],
    cloneOrders: {},
    history: [],
  };
  writeClusterRecord(path, record);
  return record;
}
