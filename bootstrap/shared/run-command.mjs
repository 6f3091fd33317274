import { spawn } from 'node:child_process';
import { setPriority } from 'node:os';

import { pace } from './pace.mjs';

const OUTPUT_LIMIT_CHARACTERS = 20_000;

/** Runs a program to its end and answers its output; when it fails, throws an error that shows the output. */
export function runCommand(
  command,
  args,
  { cwd, env = process.env, onOutput, priority, isPaced, signal } = {},
) {
  return new Promise((resolve, reject) => {
    let output = '';
    const child = spawn(command, args, {
      cwd,
      env,
      signal,
      detached: isPaced,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    if (isPaced && child.pid !== undefined) pace(child).catch(reject);
    if (priority !== undefined && child.pid !== undefined) setPriority(child.pid, priority);
    const take = (chunk) => {
      output = (output + chunk).slice(-OUTPUT_LIMIT_CHARACTERS);
      onOutput?.(String(chunk));
    };
    child.stdout.on('data', take);
    child.stderr.on('data', take);
    child.on('error', reject);
    child.on('close', (code, endSignal) => {
      if (code === 0) resolve(output);
      else reject(new Failure(`${command} ${args.join(' ')} ended with ${endSignal ?? code}`, output));
    });
  });
}

/**
 * Like `Promise.all`, but throws only after all tasks have ended.
 * @param {Promise<unknown>[]} tasks
 */
export async function allEnded(tasks) {
  await Promise.allSettled(tasks);
  await Promise.all(tasks);
}

/** A failure that is told to the user as it is, without a stack. */
export class Failure extends Error {
  constructor(message, output = '') {
    super(output ? `${message}\n${output.trimEnd()}` : message);
    this.name = 'Failure';
  }
}

export function tell(error) {
  // An error of the system, such as a full disk, has its cause in its message.
  // So has an error of esbuild, which names the file and the line.
  const isExplained =
    error?.name === 'Failure' ||
    Array.isArray(error?.warnings) ||
    ['ENOSPC', 'EDQUOT', 'EROFS'].includes(error?.code);
  console.error(isExplained ? `\n${error.message}` : error);
  process.exit(1);
}
