import { ForkedProcess } from '#hosts/forked-process.js';

/**
 * Runs a program with one plan and one result in a separate process, so that its CPU time can be measured.
 */
export function runChild<Plan extends object, Result>(path: string, plan: Plan): Promise<Result> {
  return new ForkedProcess(path, path, [], { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] }).ask(plan);
}
