/** The PostgreSQL clusters of a state folder, running or stopped. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';

import type { PostgresInstallation } from '#bootstrap/install/find-postgres.mjs';
import { Failure } from '#client/failure.js';
import { clusterOfMember, memberName } from '#contract/database/cluster-names.js';
import { readClusterRecord, recordPathOf } from '#database/postgres/cluster-record.js';
import { passwordPath, superuser } from '#launcher/postgres/roles.js';
import { inspectFolder } from '#launcher/postgres/server-folder.js';
import { listUsablePostgres } from '#launcher/state/data-folder.js';
import { explainOtherMajor } from '#launcher/state/other-major.js';
import { isServerFolder } from '#launcher/state/replace-data.js';
import type { RunRecord } from '#launcher/state/run-record.js';
import { dataFolderOf, type StateFolder } from '#launcher/state/state-folder.js';
import { findProcess, workingFolder } from '#launcher/system/process-table.js';
import { isSameFile } from '#launcher/state/state-files.js';
import { findSystemUser } from '#launcher/system/system-user.js';
import type { Volume } from '../aside-sets.js';
import { ownDatabaseRefusal } from '../backup.js';
import { Shell } from '../shell.js';
import type { RunningServer } from '../sql.js';

export interface StoredCluster {
  readonly name: string;
  /** The data folder of the primary, or of the single server. */
  readonly folder: string;
  readonly major: number;
}

const searchPath = [dirname(process.execPath), process.env['PATH'] ?? ''].join(delimiter);

/** Runs programs as the user of this command. */
export function ownShell(name: string): Shell {
  return new Shell({ name, spawnOptions: { env: { PATH: searchPath } } });
}

/** Runs programs as PostgreSQL's user. */
export function postgresShell(name: string, postgres: PostgresInstallation, password = ''): Shell {
  const user = findSystemUser();
  const env = { PATH: [join(postgres.folder, 'bin'), searchPath].join(delimiter), PGPASSWORD: password };
  return new Shell({ name, spawnOptions: { cwd: '/', env, ...(user && { uid: user.uid, gid: user.gid }) } });
}

/** @param data names the data in the message @throws Failure with the commands that install that version */
export function findPostgres(major: number, data: string): PostgresInstallation {
  const usable = listUsablePostgres(findSystemUser());
  const found = usable.find((installed) => installed.major === major);
  if (found !== undefined) return found;
  throw new Failure(explainOtherMajor(data, major, usable[0]?.major));
}

export function volumeOf(state: StateFolder): Volume {
  const [name, folder] = ['this machine', dataFolderOf(state)];
  return {
    shell: ownShell(name),
    folder,
    postgresShell: (major) => postgresShell(name, findPostgres(major, folder)),
  };
}

export function listClusterNames(dataFolder: string): string[] {
  const names = existsSync(dataFolder) ? readdirSync(dataFolder) : [];
  return [...new Set(names.filter(isServerFolder).map(clusterOfMember))];
}

/**
 * Lists the clusters of all stages that have run in this folder.
 * @throws Failure if only a failover can tell which server has the current data
 */
export function listClusters(state: StateFolder, dataFolder: string): StoredCluster[] {
  return listClusterNames(dataFolder).map((name) => {
    const record = readClusterRecord(recordPathOf(state.clusterRecordPath, name));
    // Before there were replicas, the only server's folder had the name `postgres`.
    const candidates = record ? [record.primary] : readdirSync(dataFolder).filter(isServerFolder);
    const folders = candidates
      .filter((member) => clusterOfMember(member) === name)
      .map((member) => join(dataFolder, member))
      .filter((folder) => existsSync(join(folder, 'PG_VERSION')) && !inspectFolder(folder).isStandby);
    const [folder] = folders;
    if (folder === undefined || folders.length > 1)
      throw new Failure(
        `${record?.primary ?? memberName(name, 1)} in ${dataFolder} is no complete primary. Try again when that shop runs, and has finished its failover.`,
      );
    return { name, folder, major: Number(readFileSync(join(folder, 'PG_VERSION'), 'utf8')) };
  });
}

/** Returns the port of the server that runs on this folder. A copy of the folder has the lock file of its original. */
export function portOfServer(folder: string): string | undefined {
  const path = join(folder, 'postmaster.pid');
  const [pid, , , port] = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  const isRunning = findProcess(Number(pid))?.command === 'postgres';
  return isRunning && isSameFile(workingFolder(Number(pid)) ?? folder, folder) ? port : undefined;
}

export function findRunningServer(
  state: StateFolder,
  { folder, major }: StoredCluster,
): RunningServer | undefined {
  const port = portOfServer(folder);
  if (port === undefined) return undefined;
  const password = readFileSync(passwordPath(state, superuser), 'utf8').trim();
  const asSuperuser = ['--host', '127.0.0.1', '--port', port, '--username', superuser];
  const shell = postgresShell(
    folder.slice(dirname(folder).length + 1),
    findPostgres(major, folder),
    password,
  );
  return { shell, folder, asSuperuser, baseBackup: ['pg_basebackup', ...asSuperuser] };
}

export function refuseOwnDatabase(run: RunRecord | undefined): void {
  if (run?.acts?.targets.every(({ kind }) => kind !== 'postgres') === true) throw ownDatabaseRefusal();
}
