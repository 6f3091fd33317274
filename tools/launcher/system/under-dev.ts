import { relative } from 'node:path';

import { findProcess } from './process-table.js';
import { repositoryRoot } from '../repository.js';

const pollIntervalMs = 1_000;

/** The ids of the processes of the `npm run dev` that has started this launcher. Empty in any other launcher. */
const owners = (process.env['TRISTATE_DEV'] ?? '').split(',').filter(Boolean).map(Number);

export const isUnderDev = owners.length > 0;

/** Resolves when `npm run dev` has ended without stopping its shop, as after `kill -9`. */
export function whenDevEnds(): Promise<void> {
  return new Promise((resolve) => {
    const check = (): void => {
      if (owners.some((pid) => findProcess(pid) === undefined)) resolve();
    };
    if (isUnderDev) setInterval(check, pollIntervalMs).unref();
  });
}

/** Returns the JavaScript file among a process's arguments, from which `npm run dev` finds the files that it reads. */
export function programUnderDev(args: readonly string[]): string | undefined {
  const file = args.find((argument) => /^\/.*\.[cm]?js$/.test(argument));
  return isUnderDev && file !== undefined ? relative(repositoryRoot, file) : undefined;
}
