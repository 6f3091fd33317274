/**
 * Copies running PostgreSQL clusters as they are at one moment. Each base backup is taken while the shop sells. Then all
 * logs are cut, which is the moment, and the log up to the cut is copied too. So a pause lasts only as long as the cut,
 * whatever the size of the data.
 */
import { randomBytes } from 'node:crypto';

import type { Progress } from '#bootstrap/shared/progress.mjs';
import { Failure } from '#client/failure.js';
import { serverName } from '#contract/database/cluster-names.js';
import { mebibytes, type Archive } from './backup.js';
import type { BackupWriter } from './backup-file.js';
import { HalfDoneOrders, lacksCoordinator } from './half-done-orders.js';
import { pauseOrders, Relays } from './pause-orders.js';
import type { RunningCluster, RunningShop } from './running-shop.js';
import { bash, type Shell, type Words } from './shell.js';
import { countOrders, joinCounts, listDatabases, Session, sqlOfServer, type OrderCounts } from './sql.js';

const lockNotAvailable = '55P03';
const maxLockAttempts = 10;
const abandonedAfterSeconds = 5;
const maxResumeMs = 30_000;

/**
 * Blocks all writes to the session's database. The wait is short, because a prepared transaction in this database may
 * need a write to another database, which is locked already.
 */
const lockTables = `
  DO $$ BEGIN
    SET LOCAL lock_timeout = '200ms';
    EXECUTE coalesce((
      SELECT 'LOCK ' || string_agg(oid::regclass::text, ', ') || ' IN SHARE MODE' FROM pg_class
      WHERE relkind = 'r' AND relpersistence = 'p'
        AND relnamespace NOT IN ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)), 'SELECT');
  END $$`;

/** `tar -h` stores what a link leads to, such as a pg_wal on another disk. The fastest compression keeps up with the disk. */
const pack = `
  cd "$1"; shift
  refuse() { echo "$*" >&2; exit 1; }
  [ -z "$(ls pg_tblspc)" ] || refuse 'It has a tablespace, which a backup cannot contain. Use pg_basebackup.'
  broken=$(find -L "$@" -type l)
  [ -z "$broken" ] || refuse "The link $PWD/\${broken#./} leads nowhere, so the copy would be incomplete."
  COPYFILE_DISABLE=1 tar -chf - "$@" | gzip -1`;

/** Writes these files of a server's folder as an archive without links. */
export function packFiles(shell: Shell, folder: string, names: Words): AsyncIterable<Buffer> {
  return shell.stream(bash(pack, folder, ...names));
}

/** pg_basebackup follows only the link pg_wal, and skips any other link with a mere warning. */
async function refuseLinks(shell: Shell, folder: string): Promise<void> {
  // `find` complains about the files that the server deletes meanwhile.
  const script = 'find "$1/" -type l ! -name pg_wal 2>/dev/null || true';
  const [link = ''] = (await shell.run(bash(script, folder))).split('\n');
  if (link !== '')
    throw new Failure(
      `${link} on ${shell.name} is a link, which the backup of a running server would lack. Put the files themselves there.`,
    );
}

class ClusterCopy {
  private readonly slot = `backup_${randomBytes(8).toString('hex')}`;
  private cutAt = '';

  constructor(
    readonly cluster: RunningCluster,
    readonly session: Session,
  ) {}

  /** The slot keeps the log from being recycled. It is temporary, so a killed backup leaves nothing behind. */
  async begin(): Promise<void> {
    const { shell, folder } = this.cluster.primary;
    await refuseLinks(shell, folder);
    await this.session.ask('CHECKPOINT');
    await this.session.ask(`SELECT pg_create_physical_replication_slot('${this.slot}', true, true)`);
  }

  async *base(): AsyncGenerator<Buffer> {
    const { shell, baseBackup } = this.cluster.primary;
    const options = ['-w', '-D', '-', '-F', 'tar', '-Z', '1', '-X', 'none', '-c', 'fast', '--no-manifest'];
    yield* shell.stream([...baseBackup, ...options]);
  }

  async cut(): Promise<void> {
    [this.cutAt = ''] = await this.session.ask('SELECT pg_switch_wal()');
  }

  async *log(): AsyncGenerator<Buffer> {
    const { shell, folder } = this.cluster.primary;
    const files = await this.session.ask(`
      SELECT 'pg_wal/' || name FROM pg_ls_waldir(), pg_replication_slots WHERE slot_name = '${this.slot}'
      AND (name LIKE '%.history' OR length(name) = 24
        AND name BETWEEN pg_walfile_name(restart_lsn + 1) AND pg_walfile_name('${this.cutAt}'::pg_lsn - 1))`);
    yield* packFiles(shell, folder, files);
    const [status] = await this.session.ask(
      `SELECT wal_status FROM pg_replication_slots WHERE slot_name = '${this.slot}'`,
    );
    if (status === 'lost' || status === undefined)
      throw new Failure(
        `${shell.name} has written more log than it keeps for a backup. Try again with less load.`,
      );
  }
}

export async function countOrdersOf(clusters: readonly RunningCluster[]): Promise<OrderCounts> {
  return joinCounts(await Promise.all(clusters.map(({ primary }) => countOrders(sqlOfServer(primary)))));
}

/** @returns for how many ms the orders were paused; 0 if they needed no pause */
export async function copyClusters(
  writer: BackupWriter,
  shop: RunningShop,
  progress: Progress,
): Promise<number> {
  const { stage, clusters } = shop;
  const isSeparate = clusters.length > 1;
  const copies: ClusterCopy[] = [];
  const add = (title: string, { cluster }: ClusterCopy, archive: Archive): Promise<void> =>
    progress.step(`${title} ${serverName(cluster.name)}`, (report) =>
      writer.add(cluster.name, archive, () => report(mebibytes(writer.bytes))),
    );
  try {
    for (const cluster of clusters) {
      // A separate cluster has one database, whose tables the session may have to lock.
      const [database = 'postgres'] = isSeparate ? await listDatabases(sqlOfServer(cluster.primary)) : [];
      const copy = new ClusterCopy(cluster, new Session(cluster.primary, database));
      copies.push(copy);
      await copy.begin();
      await add('copy', copy, () => copy.base());
    }
    let pausedMs = 0;
    if (isSeparate || lacksCoordinator(stage))
      pausedMs = await progress.step('bring the orders to rest', () => cutAtRest(shop, copies));
    else await cutTogether(copies);
    for (const copy of copies) await add('copy the log of', copy, () => copy.log());
    return pausedMs;
  } finally {
    await Promise.all(copies.map(({ session }) => session.close()));
  }
}

/** @returns the duration of the pause in ms */
async function cutAtRest(shop: RunningShop, copies: readonly ClusterCopy[]): Promise<number> {
  await using relays = new Relays(await shop.findGates());
  await using halfDone = await HalfDoneOrders.open(shop, relays);
  // Orders that a crash has left half done need not prolong the pause.
  const endsAtMs = performance.now() + maxResumeMs;
  await halfDone.resume(await halfDone.list(abandonedAfterSeconds), () => performance.now() > endsAtMs);
  return await pauseOrders(relays, (isLate) => halfDone.withoutAny(() => cutTogether(copies), isLate));
}

/** Background work passes the gates. So several clusters are cut while no table of any cluster can change. */
async function cutTogether(copies: readonly ClusterCopy[]): Promise<void> {
  const askAll = (statement: string): Promise<PromiseSettledResult<unknown>[]> =>
    Promise.allSettled(copies.map(({ session }) => session.ask(statement)));
  if (copies.length === 1) return copies[0]?.cut();
  for (let attempt = 0; attempt < maxLockAttempts; attempt++) {
    await askAll('BEGIN');
    const results = await askAll(lockTables);
    const errors = results.flatMap((one) => (one.status === 'rejected' ? [one.reason as Error] : []));
    if (errors.length === 0) await Promise.all(copies.map((copy) => copy.cut()));
    await askAll('ROLLBACK');
    if (errors.length === 0) return;
    const unexpected = errors.find((error) => !(error instanceof Failure && error.code === lockNotAvailable));
    if (unexpected !== undefined) throw unexpected;
  }
  throw new Failure(
    'A transaction stays open, so the clusters do not fit together. Try again when `verify` passes.',
  );
}
