import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { commandsOfManual } from '../../support/manual-commands.js';
import { root } from '../../system/chart/tools.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import type { Containers } from './containers.js';

const deadlineMs = 120_000;
const maxBackupBytes = 512 * 1024 * 1024;
const servers = ['postgres-1', 'postgres-2', 'postgres-3'];
const [backupCommand = [], restoreCommand = []] = commandsOfManual('backup.md', 'Under Compose');

/** As the manual of 0.9.0 has it. */
const formerCommand =
  'PGPASSWORD=$(cat /run/tristate/database/replicator.password) pg_basebackup -h 127.0.0.1 -U replicator -D - -F tar -z -X fetch -c fast';

export async function withBackupFile<Result>(work: (file: string) => Promise<Result>): Promise<Result> {
  const folder = mkdtempSync(path.join(tmpdir(), 'tristate-backup-'));
  return work(path.join(folder, 'shop.backup')).finally(() => rmSync(folder, { recursive: true }));
}

async function tristate(containers: Containers, command: readonly string[], file: string): Promise<string> {
  const words = command.map((word) => (word === 'shop.backup' ? file : word));
  const args = [path.join(root, 'bootstrap/tristate.mjs'), ...words, '--project', containers.project];
  const env = { ...process.env, ...containers.environment };
  return (await promisify(execFile)(process.execPath, args, { env })).stdout;
}

export const backUp = (containers: Containers, file: string): Promise<string> =>
  tristate(containers, backupCommand, file);

export async function restore(containers: Containers, file: string): Promise<void> {
  assert.match(await tristate(containers, [...restoreCommand, '--yes'], file), /All invariants hold/);
}

/** Returns to the oldest set, although a server is stopped and the store is damaged. @returns the orders of that set */
export async function returnToFirstSet(containers: Containers): Promise<number> {
  const [list = [], back = []] = commandsOfManual('backup.md', 'The way back');
  const { sets } = JSON.parse(await tristate(containers, [...list, '--json'], '')) as {
    sets: { name: string; orders: number }[];
  };
  const compose = (...words: string[]): void => {
    const [program, ...args] = containers.commandLine(...words);
    execFileSync(program, args, { stdio: 'ignore' });
  };
  const store = ['store-1', 'store-2', 'store-3'];
  for (const name of store)
    compose(
      'exec',
      '-T',
      name,
      'sh',
      '-c',
      'for file in /var/lib/tristate/store/snapshot-*; do echo damaged >$file; done',
    );
  compose('restart', ...store);
  compose('stop', 'postgres-1');
  const command = back.map((word) => (word.startsWith('aside-') ? sets[0]!.name : word));
  const output = await tristate(containers, [...command, '--yes'], '');
  assert.match(output, new RegExp(`has the ${sets[0]!.orders} orders of[^]*All invariants hold`));
  return sets[0]!.orders;
}

/** Writes a backup of 0.9.0. The server may be a replica. */
export function saveAsFormerly(containers: Containers, server: string, file: string): void {
  const [program, ...args] = containers.commandLine('exec', '-T', server, 'sh', '-c', formerCommand);
  writeFileSync(file, execFileSync(program, args, { maxBuffer: maxBackupBytes }));
}

/** Deletes the data of all servers, and waits until they refuse to start. */
export async function emptyServers(containers: Containers): Promise<void> {
  containers.loseVolumes(...servers);
  const refuses = (name: string): boolean =>
    containers.logOf(name).includes('refuses to start with an empty database');
  await waitUntil('the refusal', deadlineMs, () => servers.some(refuses) || undefined);
}
