import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from '@jest/globals';
import { root } from '../chart/tools.js';
import { waitUntil } from '../e2e/wait-until.js';

const deadlineMs = 60_000;

/** Starts a process that paces `command` on a machine whose idle time is the expression `idleMs`. */
function startPacer(command: string, idleMs: string) {
  const script = `
    import { spawn } from 'node:child_process';
    import { pace } from './bootstrap/shared/pace.mjs';
    const child = spawn('sh', ['-c', ${JSON.stringify(command)}], { detached: true, stdio: 'inherit' });
    await pace(child, () => ${idleMs});
    process.exitCode = child.exitCode;`;
  return spawn(process.execPath, ['--input-type=module', '--eval', script], { cwd: root });
}

const readState = (pid: string) =>
  spawnSync('ps', ['-o', 'stat=', '-p', pid], { encoding: 'utf8' }).stdout.trim();

it('a child is paused and resumed on a machine that is never idle, and ends', async () => {
  const pacer = startPacer('trap "exit 7" CONT; while :; do sleep 0.1; done', '1');
  expect(await once(pacer, 'exit')).toEqual([7, null]);
});

it.each([
  ['has idle cores', 'Date.now() * 1000'],
  ['does not report its idle time', 'Number.NaN'],
])('a child is never paused on a machine that %s', async (_, idleMs) => {
  const pacer = startPacer('trap "exit 7" CONT; sleep 1; exit 0', idleMs);
  expect(await once(pacer, 'exit')).toEqual([0, null]);
});

it.each(['SIGINT', 'SIGKILL'] as const)('%s leaves no paused descendant behind', async (signal) => {
  const pacer = startPacer('sleep 300 & echo $!; wait', '1');
  const pid = String(await once(pacer.stdout, 'data')).trim();
  try {
    await waitUntil('the pause', deadlineMs, () => readState(pid).startsWith('T') || undefined);
  } finally {
    pacer.kill(signal);
  }
  const hasEnded = () => /^(Z|$)/.test(readState(pid)) || undefined;
  expect(await waitUntil("the descendant's end", deadlineMs, hasEnded)).toBe(true);
});
