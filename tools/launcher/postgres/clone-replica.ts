import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Client } from 'pg';

import type { Address } from '#database/config.js';
import { primaryConninfo, slotOf } from '#database/postgres/replication-names.js';

import { errorCode } from '#client/error-code.js';
import type { DataFolders } from '../state/data-folder.js';
import { deleteGuarded } from '../state/deletion/guard.js';
import { killGroup } from '../system/freeze-tree.js';
import type { SystemUser } from '../system/system-user.js';
import { serverEnvironment } from './server.js';
import { cloneOrderFile, moveAside, standbyFile } from './server-folder.js';

export interface Clone {
  /** Session of a superuser on the primary. */
  readonly client: Client;
  readonly primary: Address;
  readonly replica: string;
  readonly replicaFolder: string;
  /** Number of the clone request. */
  readonly cloneOrder: number;
  /** If true, the old data is set aside, because it may have acknowledged writes that the primary lacks. */
  readonly keepsData: boolean;
  readonly folders: DataFolders;
  /** Cancels the clone. The replica then keeps its old data, if it has any. */
  readonly stopped: AbortSignal;
}

/**
 * Clones the data of a replica from the primary. The old data is deleted after the copy is complete. The slot
 * is created before the copy begins, so that the primary keeps all WAL that the copy needs.
 * @returns the folder to which the old data was moved instead, if it must be kept or was no copy of this primary
 */
export async function cloneReplica(clone: Clone): Promise<string | undefined> {
  const { client, primary, replica, replicaFolder, folders, stopped } = clone;
  const { user } = folders;
  const unfinished = `${replicaFolder}.unfinished`;
  await deleteGuarded({ kind: 'unfinished', folder: unfinished });
  stopped.throwIfAborted();
  await renewSlot(client, slotOf(replica));
  try {
    await takeBaseBackup(primary, slotOf(replica), unfinished, folders, stopped);
    stopped.throwIfAborted();
  } catch (error) {
    await deleteGuarded({ kind: 'unfinished', folder: unfinished });
    throw error;
  }
  // The settings of the primary's role, such as its synchronous replicas, do not apply to the copy.
  rmSync(join(unfinished, settingsFile), { force: true });
  writeServerFile(join(unfinished, standbyFile), '', user);
  writeServerFile(join(unfinished, cloneOrderFile), String(clone.cloneOrder), user);
  if (!clone.keepsData) await deleteGuarded({ kind: 'replica', folder: replicaFolder, original: unfinished });
  const aside = existsSync(replicaFolder) ? moveAside([replicaFolder]) : undefined;
  renameSync(unfinished, replicaFolder);
  return aside;
}

/**
 * The copy includes its WAL, so that it opens even if the primary crashes now. The replica flushes the copy to disk at
 * its first start, because the copied control file records an unclean shutdown.
 */
async function takeBaseBackup(
  primary: Address,
  slot: string,
  to: string,
  folders: DataFolders,
  stopped: AbortSignal,
): Promise<void> {
  const { postgres, dataFolder, user } = folders;
  const args = [
    `--dbname=${primaryConninfo('clone', primary)} connect_timeout=5`,
    `--pgdata=${to}`,
    '--checkpoint=fast',
    '--wal-method=stream',
    `--slot=${slot}`,
    '--no-sync',
    '--no-manifest',
    '--no-password',
  ];
  stopped.throwIfAborted();
  const backup = spawn(join(postgres.folder, 'bin/pg_basebackup'), args, {
    cwd: dataFolder,
    env: serverEnvironment(folders),
    stdio: ['ignore', 'ignore', 'pipe'],
    // A process group, because the child that streams the WAL would outlive a killed pg_basebackup.
    detached: true,
    ...(user && { uid: user.uid, gid: user.gid }),
  });
  const kill = (): void => {
    if (backup.pid !== undefined) killGroup(backup.pid);
  };
  backup.once('exit', kill);
  stopped.addEventListener('abort', kill);
  try {
    // After `close`, no process writes to the folder any more.
    const [errors] = await Promise.all([text(backup.stderr), once(backup, 'close')]);
    if (backup.exitCode !== 0)
      throw new Error(errors.trim() || `pg_basebackup ended with ${backup.signalCode}`);
  } finally {
    stopped.removeEventListener('abort', kill);
  }
}

const duplicateObject = '42710';

/** An existing slot may have lost its WAL. A slot in use belongs to a broken connection. */
async function renewSlot(client: Client, slot: string): Promise<void> {
  await client.query(
    'SELECT pg_terminate_backend(active_pid, 5000) FROM pg_replication_slots WHERE slot_name = $1',
    [slot],
  );
  await client.query(
    'SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = $1',
    [slot],
  );
  try {
    await client.query('SELECT pg_create_physical_replication_slot($1, immediately_reserve => true)', [slot]);
  } catch (error) {
    // The database failover has created the same slot meanwhile.
    if (errorCode(error) !== duplicateObject) throw error;
  }
}

const settingsFile = 'postgresql.auto.conf';
const replicaSettings = /^\s*(primary_conninfo|primary_slot_name)\b/;

/**
 * Sets the primary of a stopped replica. The database failover changes the same settings with ALTER SYSTEM,
 * so they are in the same file. All other settings stay.
 */
export function writeReplicaSettings(
  folder: string,
  replica: string,
  primary: Address,
  user: SystemUser | undefined,
): void {
  const path = join(folder, settingsFile);
  const before = existsSync(path) ? readFileSync(path, 'utf8').trimEnd().split('\n') : [];
  const lines = [
    ...before.filter((line) => !replicaSettings.test(line)),
    `primary_conninfo = '${primaryConninfo(replica, primary)}'`,
    `primary_slot_name = '${slotOf(replica)}'`,
  ];
  writeServerFile(path, `${lines.join('\n')}\n`, user);
}

function writeServerFile(path: string, content: string, user: SystemUser | undefined): void {
  writeFileSync(path, content, { mode: 0o600 });
  if (user) chownSync(path, user.uid, user.gid);
}
