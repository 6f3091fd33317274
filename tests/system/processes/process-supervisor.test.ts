import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { getPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterAll, beforeAll, afterEach, describe, expect, test } from '@jest/globals';

import { waitFor } from '#client/wait-for.js';
import { listProcesses } from '#launcher/system/process-table.js';
import type { RunningProcess } from '#launcher/state/run-record.js';
import { restartDelayMs } from '#launcher/supervisor/restart-delay.js';
import { ProcessSupervisor, type ProcessPlan } from '#launcher/supervisor/process-supervisor.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

const folder = newTempFolder();
const sleeper = 'setInterval(() => undefined, 1000)';

function newPlanForTest(script: string): ProcessPlan {
  return {
    name: 'sleeper',
    kind: 'service',
    port: 1,
    command: process.execPath,
    args: ['-e', script],
    environment: {},
    workingFolder: folder,
    stopSignal: 'SIGTERM',
    startAttempts: 1,
    isReady: () => Promise.resolve(true),
  };
}

describe('ProcessSupervisor', () => {
  let running: readonly RunningProcess[] = [];
  const lines: string[] = [];
  const supervisor = new ProcessSupervisor(folder, {
    onChange: (processes) => (running = processes),
    onLine: (text) => lines.push(text),
  });
  afterEach(() => {
    supervisor.killAll();
  });

  test('restarts a killed process, reports it, and stops the process on request', async () => {
    await supervisor.start([newPlanForTest(sleeper)]);
    const first = running[0]?.pid ?? 0;
    process.kill(first, 'SIGKILL');
    const second = await waitFor(() => running[0]?.pid !== first && running[0]?.pid, { timeoutMs: 10_000 });
    expect(second).toBeGreaterThan(0);
    expect(lines).toEqual(['! sleeper ended (SIGKILL), and restarts now']);
    await supervisor.stop(['sleeper'], 5_000);
    expect(running).toEqual([]);
  });
});

describe('a process that is stopped while its start is prepared', () => {
  test('cancels the preparation, waits for its end, and never starts', async () => {
    const events: string[] = [];
    const onChange = (): number => events.push('started');
    const supervisor = new ProcessSupervisor(folder, { onChange, onLine: () => undefined });
    const beforeStart = async (_reason: string, stopped: AbortSignal): Promise<void> => {
      await once(stopped, 'abort');
      await setImmediate();
      events.push('preparation ended');
    };
    const start = supervisor.start([{ ...newPlanForTest(sleeper), beforeStart }]);
    await supervisor.remove(['sleeper'], 60_000);
    events.push('removed');
    await expect(start).rejects.toThrow('Stopped while starting.');
    expect(events).toEqual(['preparation ended', 'removed']);
  });
});

describe('a process in the background', () => {
  const logs = newTempFolder();
  const supervisor = new ProcessSupervisor(logs, { onChange: () => undefined, onLine: () => undefined });
  afterAll(() => {
    if (started !== 0) process.kill(started, 'SIGKILL');
    supervisor.killAll();
  });

  // PostgreSQL also starts a child with its own session for each connection.
  const child = `require('node:child_process').spawn(process.execPath, ['-e', '${sleeper}'], { detached: true })`;
  const parent = `setTimeout(() => ${child}, 1000); ${sleeper}`;
  const childOf = (pid: number): number | undefined =>
    listProcesses().find(({ parentPid }) => parentPid === pid)?.pid;
  const sessionNiceness = (pid: number): string | undefined =>
    /nice (-?\d+)/.exec(readFileSync(`/proc/${pid}/autogroup`, 'utf8'))?.[1];

  /** The pids of a process in the foreground, of one in the background, and of its child. */
  let pids: number[] = [];
  let started = 0;

  beforeAll(async () => {
    const plan = { ...newPlanForTest(sleeper), workingFolder: tmpdir() };
    const worker = { ...newPlanForTest(parent), workingFolder: tmpdir(), name: 'worker', inBackground: true };
    await supervisor.start([plan, worker]);
    const [front = 0, back = 0] = supervisor.running().map(({ pid }) => pid);
    started = (await waitFor(() => childOf(back), { timeoutMs: 20_000 })) ?? 0;
    pids = [front, back, started];
  });

  test('has a lower priority than others, with all its child processes', () => {
    expect(pids.map((pid) => getPriority(pid) - getPriority())).toEqual([0, 5, 5]);
  });

  (existsSync('/proc/self/autogroup') ? describe : describe.skip)(
    'where the kernel groups by session',
    () => {
      test('its sessions have a lower priority too', async () => {
        await waitFor(() => sessionNiceness(started) === '5', { timeoutMs: 20_000 });
        expect(pids.map(sessionNiceness)).toEqual(['0', '5', '5']);
      });
    },
  );
});

describe('restartDelayMs', () => {
  test('is zero for the first restart, then doubles from 0.2 s to 5 s', () => {
    expect([1, 2, 3, 4, 5, 6, 7, 8].map(restartDelayMs)).toEqual([0, 200, 400, 800, 1600, 3200, 5000, 5000]);
  });
});

test('the line about a restart has the cause of that end, and repeats only its first line', async () => {
  const [logs, lines] = [newTempFolder(), [] as string[]];
  const supervisor = new ProcessSupervisor(logs, {
    onChange: () => undefined,
    onLine: (text) => lines.push(text),
  });
  const fatal = JSON.stringify({ level: 'fatal', err: { message: 'No cats.\nTry dogs.' } });
  const script = `setInterval(() => {
    if (!fs.existsSync('broken')) return;
    fs.appendFileSync('broken', 'x');
    if (fs.statSync('broken').size < 3) console.log(${JSON.stringify(fatal)});
    process.exit(1);
  }, 20)`;
  try {
    await supervisor.start([{ ...newPlanForTest(script), workingFolder: logs }]);
    writeFileSync(join(logs, 'broken'), '');
    await waitFor(() => lines.length >= 3, { timeoutMs: 30_000 });
    expect(lines.slice(0, 3).map((line) => line.split('\n  ').slice(1))).toEqual([
      ['No cats.', 'Try dogs.'],
      ['No cats.'],
      [],
    ]);
  } finally {
    supervisor.killAll();
  }
});

describe('a failed start', () => {
  test('names the server that has ended, and not the service that needed it', async () => {
    const logs = newTempFolder();
    let hasEnded = false;
    const supervisor = new ProcessSupervisor(logs, {
      onChange: () => undefined,
      onLine: () => (hasEnded = true),
    });
    const plan = (name: string, script: string): ProcessPlan => ({
      ...newPlanForTest(script),
      name,
      workingFolder: logs,
      isReady: () => Promise.resolve(!hasEnded),
    });
    try {
      const panic = 'console.log("PANIC:  No space left on device"); process.exit(3)';
      await supervisor.start([
        plan('postgres', `setInterval(() => { if (fs.existsSync("full")) { ${panic} } }, 20)`),
      ]);
      writeFileSync(join(logs, 'full'), '');
      await waitFor(() => hasEnded, { timeoutMs: 30_000 });
      const failure = await supervisor
        .start([plan('account', sleeper), plan('order', 'process.exit(1)')])
        .catch((error: unknown) => supervisor.findFirstCause(error));
      expect((failure as Error).message.split('\n').slice(0, 2)).toEqual([
        'postgres ended with code 3: No space left on device',
        'After that: order ended at its start with code 1.',
      ]);
    } finally {
      supervisor.killAll();
    }
  });
});
