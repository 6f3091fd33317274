/** Turns a cluster's backup into a data folder beside the present data, which stays untouched. */
import { randomBytes } from 'node:crypto';

import { Failure } from '#client/failure.js';
import { clusterTables } from '#database/postgres/cluster-tables.js';
import { clusterDatabase } from '#database/postgres/replication-names.js';
import { mebibytes, type ClusterBackup } from './backup.js';
import { bash, type Shell } from './shell.js';
import { countOrders, hasTable, listDatabases, sqlOfFolder, type OrderCounts, type Sql } from './sql.js';

export interface UnpackedCluster {
  readonly sql: Sql;
  readonly databases: readonly string[];
  readonly orders: OrderCounts;
  /** The latest epoch in the backup; 0 if its server has never had replicas. */
  readonly epoch: number;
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
        'Free some space. Any folder named aside-* there has data that an earlier restore or failover has set aside.',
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

/** Reads the rest of the input after a failure, because `kubectl exec` can hang on an input that is not read. */
const extract = `
  (umask 077; mkdir -p "$1")
  status=0
  tar -xzf - -C "$1" || status=$?
  cat >/dev/null
  exit $status`;

/** The settings from ALTER SYSTEM name the replicas of another time. A backup of a replica continues as the primary. */
const forgetRole = `
  cd "$1"
  chmod 700 .
  : >postgresql.auto.conf
  rm -f standby.signal postmaster.pid clone-order
  cat PG_VERSION`;

/** Unpacks the archives, replays their log, and reads what the result contains. */
export async function unpackCluster(
  shell: Shell,
  folder: string,
  { archives }: ClusterBackup,
  checkMajor: (major: number) => void,
  report: (text: string) => void,
): Promise<UnpackedCluster> {
  let bytes = 0;
  async function* counted(archive: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of archive) {
      report(`${mebibytes((bytes += chunk.length))} read`);
      yield chunk;
    }
  }
  for (const archive of archives) await shell.run(bash(extract, folder), counted(archive()));
  checkMajor(Number(await shell.run(bash(forgetRole, folder))));
  report('replaying its log');
  const sql = sqlOfFolder(shell, folder);
  const databases = await listDatabases(sql);
  return { sql, databases, orders: await countOrders(sql, databases), epoch: await readEpoch(sql) };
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
export async function beginEpoch({ sql }: UnpackedCluster, epoch: number, member: string): Promise<void> {
  if (!(await hasClusterDatabase(sql))) return;
  const statements = [
    ...clusterTables,
    'ALTER TABLE epochs ADD COLUMN IF NOT EXISTS is_restore boolean NOT NULL DEFAULT false',
    `INSERT INTO epochs (epoch, primary_name, began_at_lsn, began_at, is_restore)
     VALUES (${epoch}, '${member}', pg_current_wal_insert_lsn(), clock_timestamp(), true)`,
    `COMMENT ON DATABASE ${clusterDatabase} IS '${epoch}'`,
  ];
  await sql(clusterDatabase, statements.join('; '));
}
