import { createHash } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

import { root } from './folders.mjs';

const LOOK_INTERVAL_MS = 200;

/**
 * Does work while no other process works on the same subject, by default this checkout. Several members of the store may
 * start at once. Calls `onWait` once if another process is at work.
 */
export async function alone(work, subject = root, onWait) {
  const lock = join(
    tmpdir(),
    `tristate-${createHash('sha256').update(subject).digest('hex').slice(0, 16)}.lock`,
  );
  if (isHeld(lock)) onWait?.();
  while (!take(lock)) await delay(LOOK_INTERVAL_MS);
  try {
    return await work();
  } finally {
    rmSync(lock, { force: true });
  }
}

function take(lock) {
  try {
    writeFileSync(lock, String(process.pid), { flag: 'wx' });
    return true;
  } catch (error) {
    if (error.code !== 'EEXIST') throw error;
  }
  if (!isHeld(lock)) rmSync(lock, { force: true });
  return false;
}

/** A process that was killed has left its lock. */
function isHeld(lock) {
  try {
    process.kill(Number(readFileSync(lock, 'utf8')), 0);
    return true;
  } catch (error) {
    return error.code === 'EPERM';
  }
}
