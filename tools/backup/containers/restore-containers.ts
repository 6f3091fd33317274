/** Restores a backup into the first server of each cluster. The other servers set their data aside, and clone that server. */
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import { groupByCluster, serverName } from '#contract/database/cluster-names.js';
import { requirePlace, type Backup, type ClusterBackup } from '../backup.js';
import { newAsideName, requireOrders, type Restored, type RestoreOptions } from '../restore.js';
import { bash } from '../shell.js';
import { countOrders, joinCounts, sqlOfServer, type OrderCounts } from '../sql.js';
import {
  beginEpoch,
  newUnpackFolder,
  removeUnpacked,
  requireSpace,
  unpackCluster,
  type UnpackedCluster,
} from '../unpack.js';
import { findPrimary, readSetUp, type ContainerServer, type ContainerShop } from './container-shop.js';
import { hold, isHeld, lockForRestore, patience, release, requireHoldable } from './hold.js';

interface Target {
  readonly name: string;
  readonly members: readonly ContainerServer[];
  readonly first: ContainerServer;
  /** Where the backup is unpacked, on the volume of `first`. */
  readonly folder: string;
  readonly major: number;
  readonly databases: readonly string[];
}

interface ContainerOptions extends RestoreOptions {
  /** Called when all data is in place, before any server starts. */
  readonly onInstalled?: () => Promise<void>;
}

/** The lock proves that no server uses the folder. `ran-alone` describes the data that is set aside. */
const swap = `
  exec 9>"$1/lock"
  flock -n 9
  [ -z "$4" ] || [ -d "$4" ]
  if [ -e "$2" ]; then mkdir -p "$1/$3" && mv "$2" "$1/$3/"; fi
  rm -f "$1/ran-alone"
  [ -z "$4" ] || mv -T "$4" "$2"
  sync -f "$1"`;

export async function restoreInContainers(
  backup: Backup,
  shop: ContainerShop,
  options: ContainerOptions,
): Promise<Restored> {
  const { progress, confirm } = options;
  requirePlace(backup, shop.place);
  const targets = await progress.step('check the shop', () => checkTargets(backup, shop));
  const asideName = newAsideName();
  const [locked] = shop.servers as [ContainerServer];
  let lock = await lockForRestore(locked);
  try {
    await makeRoom(backup, targets);
    const unpacked = await unpackAll(backup, targets, progress);
    const orders = joinCounts([...unpacked.values()].map((one) => one.orders));
    const hadData = await hasAnyData(shop.servers);
    if (hadData)
      await confirm({ restored: orders, present: await countShopOrders(targets).catch(() => undefined) });
    progress.line('  The shop closes now. If this command is interrupted, run it again.');
    await progress.step('stop the servers', () => Promise.all(shop.servers.map(hold)));
    // The restart of the container has ended the lock, unless its server was held already.
    await lock.close();
    lock = await lockForRestore(locked);
    await progress.step('restart the services', shop.restartServices);
    await progress.step('replace the data', () =>
      Promise.all([...unpacked].map(([target, cluster]) => install(target, cluster, asideName))),
    );
    await options.onInstalled?.();
    await startRestored(shop, progress);
    requireOrders(orders, await countShopOrders(targets));
    return { orders, aside: hadData ? `${targets[0]?.first.volume}/${asideName}` : undefined };
  } finally {
    await Promise.allSettled(
      targets.map(({ first, folder }) => removeUnpacked(first.shell, first.volume, folder)),
    );
    await lock.close();
  }
}

async function checkTargets(backup: Backup, { stage, servers }: ContainerShop): Promise<Target[]> {
  if (backup.stage !== undefined && backup.stage !== stage)
    throw new Failure(
      `${backup.name} is from stage ${backup.stage}, and the shop runs at stage ${stage}. If this is the right file, restore it into a shop of stage ${backup.stage}.`,
    );
  await requireHoldable(servers);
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

async function makeRoom(backup: Backup, targets: readonly Target[]): Promise<void> {
  for (const { name, members, first } of targets) {
    await removeUnpacked(first.shell, first.volume);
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
async function unpackAll(
  backup: Backup,
  targets: readonly Target[],
  progress: Progress,
): Promise<Map<Target, UnpackedCluster>> {
  let unused = backup.clusters;
  const unpack = async (target: Target, report: (text: string) => void): Promise<UnpackedCluster> => {
    const { name, first, folder, major } = target;
    let lacking: readonly string[] = [];
    for (const candidate of candidatesOf(unused, name)) {
      const cluster = await unpackCluster(
        first.shell,
        folder,
        candidate,
        (found) => requireMajor(backup.name, found, major),
        report,
      );
      lacking = findLacking(target.databases, cluster.databases, backup.stage !== undefined);
      if (lacking.length === 0) {
        unused = unused.filter((one) => one !== candidate);
        return cluster;
      }
      await removeUnpacked(first.shell, first.volume, folder);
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
  const isShard = (name: string): boolean => /^shop_order(_\d)?$/.test(name);
  const missing = wanted.filter((name) => !found.includes(name) && (!isStageChecked || isShard(name)));
  const extraShards =
    wanted.some(isShard) && wanted.every((name) => name !== 'shop_order')
      ? found.filter((name) => isShard(name) && !wanted.includes(name))
      : [];
  return [...missing, ...extraShards];
}

async function hasAnyData(servers: readonly ContainerServer[]): Promise<boolean> {
  const answers = servers.map(({ shell, folder }) =>
    shell.run(bash('[ ! -e "$1/PG_VERSION" ] || echo data', folder)),
  );
  return (await Promise.all(answers)).includes('data');
}

async function countShopOrders(targets: readonly Target[]): Promise<OrderCounts> {
  const counts = targets.map(async ({ name, members }) => {
    const primary = await findPrimary(members);
    if (primary === undefined) throw new Failure(`No server of ${serverName(name)} responds as the primary.`);
    return countOrders(sqlOfServer(primary));
  });
  return joinCounts(await Promise.all(counts));
}

/** The epoch is chosen while all servers are stopped, so no failover can begin the same epoch. */
async function install(
  { members, first, folder }: Target,
  cluster: UnpackedCluster,
  asideName: string,
): Promise<void> {
  if (members.length > 1) {
    const recorded = await waitFor(() => readRecord(first), patience);
    if (recorded === undefined) throw new Failure('The database failover does not respond.');
    const known = await Promise.all(members.map(readKnownEpoch));
    const epoch = Math.max(cluster.epoch, recorded.epoch, ...known) + 1;
    await beginEpoch(cluster, epoch, first.name);
    await first.shell.run(bash('echo "$2" >"$1/epoch"', first.volume, String(epoch)));
  }
  await Promise.all(
    members.map((one) =>
      one.shell.run(bash(swap, one.volume, one.folder, asideName, one === first ? folder : '')),
    ),
  );
}

async function readKnownEpoch({ shell, volume }: ContainerServer): Promise<number> {
  return Number(await shell.run(bash('[ ! -e "$1/epoch" ] || cat "$1/epoch"', volume)));
}

/** Asks the database failover as the server's script does. */
async function readRecord({
  shell,
  script,
}: ContainerServer): Promise<{ epoch: number; primary: string } | undefined> {
  const ask = ['bash', '-c', '. "$1"; read_record >&2; echo "${epoch-} ${primary-}"', 'bash', script];
  const [epoch, primary] = (await shell.run(ask).catch(() => '')).split(' ');
  return primary === undefined ? undefined : { epoch: Number(epoch), primary };
}

/**
 * Starts the servers that a restore holds. The replicas wait until the database failover has adopted the new epoch, because
 * an empty server that the former record names as the primary might create an empty database.
 */
export async function startRestored({ servers }: ContainerShop, progress: Progress): Promise<void> {
  const start = async (members: readonly ContainerServer[]): Promise<void> => {
    const [first, ...replicas] = members as [ContainerServer, ...ContainerServer[]];
    if (!(await Promise.all(members.map(isHeld))).includes(true)) return;
    const epoch = await readKnownEpoch(first);
    await release(first);
    const isAdopted = async (): Promise<boolean> => {
      const record = await readRecord(first);
      return record?.primary === first.name && record.epoch >= epoch;
    };
    const isPrimary = async (): Promise<boolean> =>
      (await findPrimary([first])) !== undefined && (replicas.length === 0 || (await isAdopted()));
    if (!(await waitFor(isPrimary, patience)))
      throw new Failure(`${first.name} does not start. Its log has the cause.`);
    await Promise.all(replicas.map(release));
  };
  await progress.step('start the servers', () =>
    Promise.all([...groupByCluster(servers).values()].map(start)),
  );
}
