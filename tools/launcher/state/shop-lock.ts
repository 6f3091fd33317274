import { linkSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { errorCode } from '#client/error-code.js';
import { Failure } from '#client/failure.js';
import { killTree } from '../system/freeze-tree.js';
import { endProcess, isAlive, type ProcessId } from '../system/process-table.js';
import { ownProcessId } from './run-record.js';
import { isInPlace, readJson, writeJson, type StateFolder } from './state-folder.js';

interface ShopUser extends ProcessId {
  readonly run: string;
}

const pathOf = (state: StateFolder): string => join(state.path, 'lab.json');
const restorePathOf = (state: StateFolder): string => join(state.path, 'restore.json');

/** Another command has reserved the shop. Two labs or load tests would measure each other's faults and load. */
export class ShopInUse extends Failure {
  constructor(
    /** Name of the other command or lab. */
    readonly run: string,
    readonly pid: number,
  ) {
    super(`\`${run}\` runs on this shop (process ${pid}). Wait for its end, or stop it with Ctrl-C.`);
    this.name = 'ShopInUse';
  }
}

/**
 * Reserves a shop for one lab or load test.
 * @returns the function that releases it
 * @throws ShopInUse
 */
export function lockShop(state: StateFolder, run: string): () => void {
  return lock(pathOf(state), run);
}

/**
 * Reserves a state folder for one restore. This lock has a file of its own, because the restore stops the shop, which
 * ends the holder of `lockShop`.
 * @returns the function that releases it
 * @throws ShopInUse
 */
export function lockForRestore(state: StateFolder): () => void {
  return lock(restorePathOf(state), 'restore');
}

export function isRestoreRunning(state: StateFolder): boolean {
  return findUser(restorePathOf(state)) !== undefined;
}

function lock(path: string, run: string): () => void {
  const own = `${path}.${process.pid}`;
  writeJson(own, { run, ...ownProcessId() } satisfies ShopUser);
  try {
    while (!tryLink(own, path)) {
      const user = findUser(path);
      if (user !== undefined) throw new ShopInUse(user.run, user.pid);
      removeLeftOver(path);
    }
  } finally {
    rmSync(own, { force: true });
  }
  return () => rmSync(path, { force: true });
}

/** Ends the lab or load test that has reserved the shop. It first undoes its changes, for which it needs the shop. */
export async function endShopUser(state: StateFolder, undoMs = 5_000): Promise<void> {
  const user = isInPlace(state) ? findUser(pathOf(state)) : undefined;
  // A change of the stage has reserved the shop for the launcher itself.
  if (user === undefined || user.pid === process.pid) return;
  if (!(await endProcess(user, 'SIGINT', undoMs))) killTree(user);
}

/** The lab or load test that has reserved the shop. */
export function findShopUser(state: StateFolder): ShopUser | undefined {
  return findUser(pathOf(state));
}

function findUser(path: string): ShopUser | undefined {
  const user = readJson(path) as ShopUser | undefined;
  return user !== undefined && isAlive(user) ? user : undefined;
}

/** Removes the lock of a killed process. Another process may have replaced it since it was read: that lock returns. */
function removeLeftOver(path: string): void {
  const aside = `${path}.${process.pid}.old`;
  try {
    renameSync(path, aside);
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return;
    throw error;
  }
  if (findUser(aside) !== undefined) tryLink(aside, path);
  rmSync(aside, { force: true });
}

function tryLink(from: string, to: string): boolean {
  try {
    linkSync(from, to);
    return true;
  } catch (error) {
    if (errorCode(error) === 'EEXIST') return false;
    throw error;
  }
}
