/** Turns a cluster's backup into a data folder beside the present data, which stays untouched. */
import { randomBytes } from 'node:crypto';

import { Failure } from '#client/failure.js';
import { clusterTables } from '#database/postgres/cluster-tables.js';
import { parseLsn } from '#database/postgres/position.js';
import { clusterDatabase } from '#database/postgres/replication-names.js';
import { mebibytes, type ClusterBackup, type ServerCopy } from './backup.js';
import { bash, repeatIfCut, type Shell } from './shell.js';
import { countOrders, hasTable, listDatabases, sqlOfFolder, type OrderCounts, type Sql } from './sql.js';

export interface UnpackedCluster {
  readonly sql: Sql;
  readonly databases: readonly string[];
  readonly orders: OrderCounts;
  /** The latest epoch in the backup; 0 if its server has never had replicas. */
  readonly epoch: number;
  /** The position at which the backup's log ends. */
  readonly endLsn: string;
  /** Sentences for the operator about the choice among the servers of a folder. */
  readonly notices: readonly string[];
}

/** For the log that the restored servers write at once. */
const spareBytes = 64 * 2 ** 20;

/** @throws Failure unless the disk of `folder` has room for this much data */
export async function requireSpace(shell: Shell, folder: string, dataBytes: number): Promise<void> {
  const freeKib = await shell.run(bash(`df -Pk "$1" | grep -oE '[0-9]+ +[0-9]+%' | tail -n 1`, folder));
  const [free, needed] = [Number.parseInt(freeKib) * 1024, dataBytes + spareBytes];
  if (free < needed)
    throw new Failure(
      `On ${shell.name}, the restore needs ${mebibytes(needed)} in ${folder}, and ${mebibytes(free)} are free. ` +
        'Free some space. The command `aside` lists and deletes the data that earlier restores and failovers have set aside.',
    );
}

/** Each restore has a folder of its own, so that it never completes with the files of another restore. */
export function newUnpackFolder(parent: string): string {
  return `${parent}/restore-${randomBytes(6).toString('hex')}.unfinished`;
}

/**
 * Removes the folders of failed and killed restores. It renames each folder first, so that a restore that still runs
 * fails, instead of installing a part of its files.
 */
export async function removeUnpacked(shell: Shell, parent: string, only = '*'): Promise<void> {
  const script = `
    for folder in "$1"/$2; do
      case $folder in */restore-*.unfinished) [ -d "$folder" ] || continue ;; *) continue ;; esac
      mv "$folder" "$folder.deleted.unfinished" && rm -rf "$folder.deleted.unfinished" || true
    done`;
  await shell.run(bash(script, parent, only.slice(only.lastIndexOf('/') + 1)));
}

/** Deletes a folder of `parent`. An interruption leaves only a folder that the next `removeUnpacked` removes. */
export async function discardFolder(shell: Shell, parent: string, name: string): Promise<void> {
  const folder = newUnpackFolder(parent);
  await shell.run(bash('[ ! -e "$1" ] || { mv "$1" "$2"; rm -rf "$2"; }', `${parent}/${name}`, folder));
}

const emptyFolder = 'case $1 in */restore-*.unfinished*) rm -rf "$1" ;; esac; umask 077; mkdir -p "$1"';

/**
 * Reads the rest of the input after a failure, because `kubectl exec` can hang on an input that is not read.
 *
 * A link would make the restored server write into the files of another shop. A backup that 0.10.0 made of a stopped shop
 * can have a link instead of its log. pg_resetwal replaces that log, and refuses unless a clean stop has made it needless.
 */
const extract = `
  status=0
  tar -xzf - -C "$1" || status=$?
  cat >/dev/null
  [ $status = 0 ] || exit $status
  cd "$1"
  refuse() { echo "The backup lacks $1, of which it has only a link." >&2; exit 1; }
  link=$(find . -type l ! -path ./pg_wal)
  [ -z "$link" ] || refuse "$link"
  [ -L pg_wal ] || exit 0
  rm -f pg_wal postmaster.pid; mkdir -p pg_wal/archive_status pg_wal/summaries; chmod 700 .
  pg_resetwal . >/dev/null 2>&1 || refuse 'its log'`;

/**
 * The settings from ALTER SYSTEM name the replicas of another time. A replica continues as the primary, after an archive
 * recovery. A crash recovery would stop where the replica's log changes to the timeline of a later primary.
 */
const forgetRole = `
  cd "$1"
  chmod 700 .
  : >postgresql.auto.conf
  [ ! -e standby.signal ] || mv standby.signal recovery.signal
  rm -f postmaster.pid clone-order
  cat PG_VERSION`;

export interface UnpackOptions {
  /** @throws Failure if the shop cannot run this major version of PostgreSQL */
  readonly checkMajor?: (major: number) => void;
  readonly report?: (text: string) => void;
}

type UnpackedCopy = Omit<UnpackedCluster, 'notices'>;

async function unpackCopy(
  shell: Shell,
  folder: string,
  { archives }: ServerCopy,
  { checkMajor, report }: UnpackOptions,
): Promise<UnpackedCopy> {
  let bytes = 0;
  async function* counted(archive: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of archive) {
      bytes += chunk.length;
      report?.(`${mebibytes(bytes)} read`);
      yield chunk;
    }
  }
  await shell.run(bash(emptyFolder, folder));
  for (const archive of archives) await shell.run(bash(extract, folder), counted(archive()));
  const major = Number(await shell.run(bash(forgetRole, folder)));
  checkMajor?.(major);
  report?.('replaying its log');
  const sql = sqlOfFolder(shell, folder);
  // The first statement follows the replay, whose checkpoint begins where the log has ended.
  const endLsn = await sql('postgres', 'SELECT redo_lsn FROM pg_control_checkpoint()');
  const databases = await listDatabases(sql);
  return { sql, databases, endLsn, orders: await countOrders(sql, databases), epoch: await readEpoch(sql) };
}

const isAhead = (one: UnpackedCopy, other: UnpackedCopy): boolean =>
  one.epoch === other.epoch ? parseLsn(one.endLsn) > parseLsn(other.endLsn) : one.epoch > other.epoch;

/**
 * Unpacks the archives, replays their log, and reads what the result contains. Without a primary that opens, it takes the
 * most advanced replica, as a failover would.
 */
export async function unpackCluster(
  shell: Shell,
  folder: string,
  { copies }: ClusterBackup,
  options: UnpackOptions = {},
): Promise<UnpackedCluster> {
  const unpack = (copy: ServerCopy): Promise<UnpackedCopy> =>
    repeatIfCut(() => unpackCopy(shell, folder, copy, options));
  const failures: { copy: ServerCopy; error: Failure }[] = [];
  let best: { copy: ServerCopy; found: UnpackedCopy } | undefined;
  let latest: ServerCopy | undefined;
  for (latest of copies) {
    try {
      const found = await unpack(latest);
      if (best === undefined || isAhead(found, best.found)) best = { copy: latest, found };
      if (latest.isReplica !== true) break;
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      failures.push({ copy: latest, error });
    }
  }
  if (best === undefined) throw failures[0]?.error ?? new Error('a cluster has no copy');
  const notices = failures.map(
    ({ copy, error }) => `The data of ${copy.server} cannot be opened: ${error.message.split('\n').at(-1)}`,
  );
  if (best.copy.isReplica === true)
    notices.push(`The data comes from the replica ${best.copy.server}, which has the latest log.`);
  return { ...(best.copy === latest ? best.found : await unpack(best.copy)), notices };
}

export async function readEpoch(sql: Sql): Promise<number> {
  if (!(await hasClusterDatabase(sql)) || !(await hasTable(sql, clusterDatabase, 'epochs'))) return 0;
  return Number(await sql(clusterDatabase, 'SELECT coalesce(max(epoch), 0) FROM epochs'));
}

async function hasClusterDatabase(sql: Sql): Promise<boolean> {
  return (await sql('postgres', `SELECT oid FROM pg_database WHERE datname = '${clusterDatabase}'`)) !== '';
}

/**
 * Begins an epoch with `member` as its primary. The database failover adopts the epoch, and sessions with later writes
 * learn from it that these writes are gone.
 */
export async function beginEpoch(
  { sql, endLsn }: UnpackedCluster,
  epoch: number,
  member: string,
): Promise<void> {
  if (!(await hasClusterDatabase(sql))) return;
  const statements = [
    ...clusterTables,
    'ALTER TABLE epochs ADD COLUMN IF NOT EXISTS is_restore boolean NOT NULL DEFAULT false',
    `INSERT INTO epochs (epoch, primary_name, began_at_lsn, began_at, is_restore)
     VALUES (${epoch}, '${member}', '${endLsn}', clock_timestamp(), true)`,
    `COMMENT ON DATABASE ${clusterDatabase} IS '${epoch}'`,
  ];
  await sql(clusterDatabase, statements.join('; '));
}
