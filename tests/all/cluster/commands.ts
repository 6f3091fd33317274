import { execFile } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { root } from '../../system/chart/tools.js';

/** Exists only during the checks. */
export const namespace = 'tristate-test';

const maxOutputBytes = 64 * 1024 * 1024;
const pollMs = 3_000;
const execute = promisify(execFile);

export async function run(command: string, ...args: string[]): Promise<string> {
  const { stdout } = await execute(command, args, { cwd: root, maxBuffer: maxOutputBytes });
  return stdout;
}

export const kubectl = (...args: string[]): Promise<string> =>
  run('kubectl', '--namespace', namespace, ...args);

export const helm = (...args: string[]): Promise<string> => run('helm', '--namespace', namespace, ...args);

export const tristate = (...args: string[]): Promise<string> =>
  run(process.execPath, 'bootstrap/tristate.mjs', '--kube', `${namespace}/shop`, ...args);

/** Resolves to undefined, so that `waitUntil` asks again. Without a pause, starting programs would starve the pods. */
export const pollLater = (): Promise<undefined> => delay(pollMs, undefined);

export const linesOf = (output: string): string[] => output.split('\n').filter((line) => line !== '');

/** @param startedAtMs a value of `performance.now()` */
export const secondsSince = (startedAtMs: number, nowMs = performance.now()): number =>
  Math.round((nowMs - startedAtMs) / 1_000);
