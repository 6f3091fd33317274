/** Checks that a backup fits a shop in containers, and unpacks it on the volume of each cluster's first server. */
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { groupByCluster, serverName } from '#contract/database/cluster-names.js';
import type { Backup, ClusterBackup } from '../backup.js';
import { isOrderShard } from '../sql.js';
import { newUnpackFolder, requireSpace, unpackCluster, type UnpackedCluster } from '../unpack.js';
import { readSetUp, type ContainerServer, type ContainerShop } from './container-shop.js';

export interface Target {
  readonly name: string;
  readonly members: readonly ContainerServer[];
  readonly first: ContainerServer;
  /** Where the backup is unpacked, on the volume of `first`. */
  readonly folder: string;
  readonly major: number;
  readonly databases: readonly string[];
}

export async function checkTargets(backup: Backup, { stage, servers }: ContainerShop): Promise<Target[]> {
  if (backup.stage !== undefined && backup.stage !== stage)
    throw new Failure(
      `${backup.name} is from stage ${backup.stage}, and the shop runs at stage ${stage}. If this is the right file, restore it into a shop of stage ${backup.stage}.`,
    );
  const targets = await Promise.all(
    Array.from(groupByCluster(servers), async ([name, members]) => {
      const [first] = members as [ContainerServer];
      return { name, members, first, folder: newUnpackFolder(first.volume), ...(await readSetUp(first)) };
    }),
  );
  const names = targets.map(({ name }) => name);
  if (
    backup.clusters.length !== names.length ||
    backup.clusters.some(({ name }) => name !== undefined && !names.includes(name))
  )
    throw new Failure(
      `${backup.name} has ${backup.clusters.length} PostgreSQL ${backup.clusters.length === 1 ? 'cluster' : 'clusters'}, and the shop has ${names.map(serverName).join(', ')}. ` +
        'The shop needs the same postgres.layout, shards and services as at the backup.',
    );
  const missing =
    backup.databases?.filter((name) => !targets.some(({ databases }) => databases.includes(name))) ?? [];
  if (missing.length > 0)
    throw new Failure(
      `${backup.name} has the database ${missing.join(', ')}, which this shop does not use. Install the same services and shards first.`,
    );
  for (const { major } of targets) requireMajor(backup.name, backup.postgresMajor ?? major, major);
  return targets;
}

export async function requireRoom(backup: Backup, targets: readonly Target[]): Promise<void> {
  for (const { name, members } of targets) {
    const bytes = Math.max(...candidatesOf(backup.clusters, name).map(({ unpackedBytes }) => unpackedBytes));
    await Promise.all(members.map(({ shell, volume }) => requireSpace(shell, volume, bytes)));
  }
}

function candidatesOf(clusters: readonly ClusterBackup[], cluster: string): ClusterBackup[] {
  return clusters.filter(({ name }) => name === undefined || name === cluster);
}

function requireMajor(name: string, ofBackup: number, ofShop: number): void {
  if (ofBackup !== ofShop)
    throw new Failure(`${name} needs PostgreSQL ${ofBackup}, and the shop's image has PostgreSQL ${ofShop}.`);
}

/** An archive of 0.9.0 names neither its cluster nor its stage, so only its databases tell where it belongs. */
export async function unpackAll(
  backup: Backup,
  targets: readonly Target[],
  progress: Progress,
): Promise<Map<Target, UnpackedCluster>> {
  let unused = backup.clusters;
  const unpack = async (target: Target, report: (text: string) => void): Promise<UnpackedCluster> => {
    const { name, first, folder, major } = target;
    let lacking: readonly string[] = [];
    for (const candidate of candidatesOf(unused, name)) {
      const checkMajor = (found: number): void => requireMajor(backup.name, found, major);
      const cluster = await unpackCluster(first.shell, folder, candidate, { checkMajor, report });
      lacking = findLacking(target.databases, cluster.databases, backup.stage !== undefined);
      if (lacking.length === 0) {
        unused = unused.filter((one) => one !== candidate);
        return cluster;
      }
    }
    throw new Failure(
      `${backup.name} is from another stage, or has other shards or services: it differs from the shop in the database ${lacking.join(', ')}.`,
    );
  };
  const unpacked = new Map<Target, UnpackedCluster>();
  for (const target of targets)
    unpacked.set(
      target,
      await progress.step(`unpack ${serverName(target.name)}`, (report) => unpack(target, report)),
    );
  return unpacked;
}

/** If the stage is known to fit, a service that was added after the backup may begin with an empty database. */
function findLacking(wanted: readonly string[], found: readonly string[], isStageChecked: boolean): string[] {
  const missing = wanted.filter((name) => !found.includes(name) && (!isStageChecked || isOrderShard(name)));
  const extraShards =
    wanted.some(isOrderShard) && wanted.every((name) => name !== 'shop_order')
      ? found.filter((name) => isOrderShard(name) && !wanted.includes(name))
      : [];
  return [...missing, ...extraShards];
}
