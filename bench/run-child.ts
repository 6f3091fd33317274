import { fork } from 'node:child_process';

/**
 * Runs a program with one plan and one result in a separate process, so that its CPU time can be measured.
 */
export function runChild<Plan extends object, Result>(path: string, plan: Plan): Promise<Result> {
  return new Promise((resolve, reject) => {
    const child = fork(path, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
    child.once('message', (result: Result) => resolve(result));
    child.once('error', reject);
    child.once('exit', (code, signal) =>
      reject(new Error(`${path} ended with ${signal ?? code} and without a result`)),
    );
    child.send(plan);
  });
}
