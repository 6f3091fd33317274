import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { ProcessSupervisor } from '#launcher/supervisor/process-supervisor.js';
import { newTempFolder } from '../../support/run/temp-folder.js';
import { waitUntil } from '../e2e/wait-until.js';

const mebibyte = 1024 * 1024;
/** Writes 50 MiB at 10 MiB/s at most, and keeps running. */
const flood = `
  const lines = ('x'.repeat(1023) + '\\n').repeat(1024);
  let left = 50;
  setInterval(() => left >= 0 && process.stdout.write(left-- > 0 ? lines : 'the end\\n'), 100);`;

it('a log stays bounded while its process floods it, and keeps whole lines', async () => {
  const folder = newTempFolder('logs-');
  const path = join(folder, 'flood.log');
  const supervisor = new ProcessSupervisor(folder, { onChange: () => undefined, onLine: () => undefined });
  const plan = { name: 'flood', kind: 'service', command: process.execPath, args: ['-e', flood] };
  let maxBytes = 0;
  try {
    await supervisor.start([{ ...plan, startAttempts: 1, stopSignal: 'SIGTERM', isReady: async () => true }]);
    await waitUntil('the last line', 60_000, () => {
      maxBytes = Math.max(maxBytes, statSync(path).size);
      const files = maxBytes < 16 * mebibyte ? [] : [path, `${path}.1`];
      const ends = (file) =>
        statSync(file, { throwIfNoEntry: false }) && readFileSync(file).includes('the end');
      return files.some(ends) || undefined;
    });
  } finally {
    supervisor.killAll();
  }
  expect(Math.max(maxBytes, statSync(`${path}.1`).size)).toBeLessThan(32 * mebibyte);
  const lines = [`${path}.1`, path].flatMap((file) => readFileSync(file, 'utf8').split('\n'));
  expect(lines.filter((line) => !/^(x{1023}|the end|)$/.test(line))).toEqual([]);
}, 90_000);
