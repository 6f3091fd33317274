import { chownSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findServer } from '#launcher/system/find-server.js';
import { findSystemUser } from '#launcher/system/system-user.js';
import { ServerForTest } from './server-for-test.js';

interface ConfiguredProgram {
  readonly program: string;
  readonly port: number;
  /** Lines of the file that the program gets as its first argument. */
  readonly configuration: readonly string[];
  readonly args?: readonly string[];
}

/** Runs `work` while a server that the launcher does not know listens. `work` gets the server's folder. */
export async function withProgram(
  { program, port, configuration, args = [] }: ConfiguredProgram,
  work: (folder: string) => Promise<void>,
): Promise<void> {
  const command = findServer(program);
  const folder = mkdtempSync(path.join(tmpdir(), 'tristate-integration-'));
  const file = path.join(folder, 'server.conf');
  writeFileSync(file, `${configuration.join('\n')}\n`);
  const user = findSystemUser();
  if (user) for (const entry of [folder, file]) chownSync(entry, user.uid, user.gid);
  const server = new ServerForTest({
    name: program,
    kind: 'service',
    port,
    command,
    args: [file, ...args],
    environment: {},
    workingFolder: folder,
    user,
    stopSignal: 'SIGTERM',
    startAttempts: 1,
    isReady: () => listens(port),
  });
  try {
    await server.start();
    await work(folder);
  } finally {
    await server.kill();
    rmSync(folder, { recursive: true, force: true });
  }
}

function listens(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  return new Promise<boolean>((resolve) => {
    socket.on('connect', () => resolve(true)).on('error', () => resolve(false));
  }).finally(() => socket.destroy());
}
