import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { ownProcessId, writeRunRecord, removeRunRecord } from '#launcher/state/run-record.js';
import { openStateFolder } from '#launcher/state/state-folder.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { findProcess } from '#launcher/system/process-table.js';
import { newTempFolder } from '../../tests/support/run/temp-folder.js';
import { restartProcess } from './restart-process.js';

it('tells why the new processes of a service have ended', async () => {
  const state = openStateFolder(newTempFolder());
  const log = join(state.logsFolder, 'bonus.log');
  const [port = 0] = await findFreePorts(1);
  // Plays the launcher.
  const start = (seconds: string): ChildProcess => {
    const child = spawn('sleep', [seconds]);
    const found = findProcess(child.pid ?? 0);
    const processes =
      found === undefined ? [] : [{ ...found, name: 'bonus', kind: 'service', port } as const];
    writeRunRecord(state, { launcher: ownProcessId(), phase: 'ready', stage: 10, url: '', processes });
    return child;
  };
  let isOver = false;
  const supervise = async (first: ChildProcess): Promise<void> => {
    for (let child = first; ; child = start('0.2')) {
      await once(child, 'exit');
      if (isOver) return;
      appendFileSync(log, '{"level":"fatal","msg":"BONUS_RATE is not a number"}\n');
    }
  };
  appendFileSync(log, '{"level":"fatal","msg":"an error of yesterday"}\n');
  const supervised = supervise(start('60'));
  try {
    await expect(restartProcess(state, 'bonus')?.()).rejects.toThrow(
      `bonus ended at its start 3 times:\n  BONUS_RATE is not a number\nIts log is ${log}.`,
    );
  } finally {
    isOver = true;
    await supervised;
    removeRunRecord(state);
  }
}, 60_000);
