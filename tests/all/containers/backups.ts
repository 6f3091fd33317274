import { execFileSync } from 'node:child_process';
import { waitUntil } from '../../system/e2e/wait-until.js';
import type { Containers } from './containers.js';

const deadlineMs = 120_000;
const maxBackupBytes = 512 * 1024 * 1024;
const servers = ['postgres-1', 'postgres-2', 'postgres-3'];
const backupScript = ['bash', '/opt/tristate/backup.sh'];

function runInServer(containers: Containers, command: readonly string[], input?: Buffer): Buffer {
  const [program, ...args] = containers.commandLine('exec', '-T', 'postgres-1', ...command);
  return execFileSync(program, args, { ...(input && { input }), maxBuffer: maxBackupBytes });
}

export function saveBackup(containers: Containers, command = [...backupScript, 'save']): Buffer {
  return runInServer(containers, command);
}

/** Deletes the data of all servers, waits until they refuse to start, and restores the archive. */
export async function restoreOntoEmptyServers(containers: Containers, archive: Buffer): Promise<void> {
  containers.loseVolumes(...servers);
  const refuses = (name: string): boolean =>
    containers.logOf(name).includes('refuses to start with an empty database');
  await waitUntil('the refusal', deadlineMs, () => servers.some(refuses) || undefined);
  runInServer(containers, [...backupScript, 'restore'], archive);
}
