import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';

import { LauncherClient } from '#client/launcher-client.js';
import { waitFor } from '#client/wait-for.js';
import { ProcessSupervisor } from '#launcher/supervisor/process-supervisor.js';
import { isAlive, listProcesses, processTree } from '#launcher/system/process-table.js';
import { serveActions, type ServedActions } from '#launcher/shop/serve-actions.js';
import { ServerActions } from '#launcher/faults/server-actions.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

jest.setTimeout(60_000);
const forMs = 50_000;

let folder: string;
let supervisor: ProcessSupervisor;
let served: ServedActions;
let launcher: LauncherClient;

/** The server has a child process, as nginx has a worker. */
beforeEach(async () => {
  folder = newTempFolder();
  supervisor = new ProcessSupervisor(folder, { onChange: () => undefined, onLine: () => undefined });
  await supervisor.start([
    {
      name: 'nginx',
      kind: 'nginx',
      port: 0,
      command: '/bin/sh',
      args: ['-c', 'sleep 100 & echo ready; wait'],
      environment: { PATH: process.env['PATH'] ?? '' },
      workingFolder: folder,
      stopSignal: 'SIGTERM',
      startAttempts: 1,
      isReady: async () => readFileSync(join(folder, 'nginx.log'), 'utf8').includes('ready'),
    },
  ]);
  served = await serveActions(new ServerActions({ supervisor }), 'token');
  launcher = new LauncherClient(served.port, 'token');
});

afterEach(async () => {
  supervisor.killAll();
  await served.close();
});

const tree = () => processTree(supervisor.running()[0]?.pid ?? -1, listProcesses());
const stopped = () =>
  tree().filter(({ pid }) => execFileSync('ps', ['-o', 'state=', '-p', String(pid)]).includes('T')).length;
const until = async (check: () => boolean) => expect(await waitFor(check, { timeoutMs: 30_000 })).toBe(true);

test('a pause stops a server with its child processes, and ends after its time', async () => {
  const long = await launcher.begin('nginx', { verb: 'pause', forMs });
  await until(() => stopped() === 2);
  const short = await launcher.begin('nginx', { verb: 'pause', forMs: 300 });
  expect(await launcher.end(long.id)).toEqual({ acted: true });
  await until(() => stopped() === 0);
  expect(await launcher.end(short.id)).toEqual({ acted: true });
});

test('the end of a pause leaves another one', async () => {
  const first = await launcher.begin('nginx', { verb: 'pause', forMs });
  const second = await launcher.begin('nginx', { verb: 'pause', forMs });
  await until(() => stopped() === 2);
  await launcher.end(first.id);
  expect(stopped()).toBe(2);
  expect(await launcher.list()).toMatchObject([{ id: second.id, name: 'nginx', verb: 'pause' }]);
});

test('all pauses end before a stop', async () => {
  await launcher.begin('nginx', { verb: 'pause', forMs });
  await served.close();
  expect(stopped()).toBe(0);
});

test('a kill ends the child processes too, and the server starts again', async () => {
  const before = tree();
  await launcher.begin('nginx', { verb: 'kill' });
  await until(() => !before.some(isAlive) && tree().length === 2);
});

test('a server stays down until the last of its kills has ended, and nothing else acts on it', async () => {
  const first = await launcher.begin('nginx', { verb: 'kill', forMs });
  const second = await launcher.begin('nginx', { verb: 'kill', forMs });
  await launcher.end(first.id);
  for (const disturbance of [{ verb: 'pause', forMs }, { verb: 'kill' }] as const)
    expect(await launcher.end((await launcher.begin('nginx', disturbance)).id)).toEqual({ acted: false });
  expect(supervisor.running()).toEqual([]);
  await launcher.begin('nginx', { verb: 'kill', forMs: 100 });
  await launcher.end(second.id);
  await until(() => tree().length === 2);
});

test('the launcher rejects a wrong token, an unknown process, a long time, and what it cannot do', async () => {
  const pause = { verb: 'pause', forMs } as const;
  await expect(new LauncherClient(served.port, 'other').begin('nginx', pause)).rejects.toThrow('401');
  await expect(launcher.begin('redis', pause)).rejects.toThrow('no process redis');
  await expect(launcher.begin('nginx', { ...pause, forMs: 86_400_000 })).rejects.toThrow('validation-failed');
  await expect(launcher.begin('nginx', { verb: 'cut', forMs })).rejects.toThrow('cannot cut nginx');
  expect([stopped(), await launcher.list()]).toEqual([0, []]);
});
