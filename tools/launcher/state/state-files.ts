import {
  chmodSync,
  closeSync,
  fsyncSync,
  openSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

import { errorCode } from '#client/error-code.js';
import { Failure } from '#client/failure.js';

/** The content of identity.json, which makes a folder a state folder. */
export interface Identity {
  readonly id: string;
  /** Location of the data if PostgreSQL's user cannot access this folder. */
  readonly dataFolder?: string | undefined;
  /** Path of this folder at its last start. By it, a copy finds its original. */
  readonly path?: string;
  /** Counts the starts. A copy falls behind as soon as its original starts. */
  readonly starts?: number;
}

/** @throws Failure if the file is damaged, because its folder must not count as empty, moved or deleted */
export function readIdentity(statePath: string): Identity | undefined {
  const path = join(statePath, 'identity.json');
  let identity: Partial<Identity> | null = null;
  try {
    identity = JSON.parse(readFileSync(path, 'utf8')) as Partial<Identity> | null;
  } catch (error) {
    if (['ENOENT', 'ENOTDIR', 'EACCES'].includes(String(errorCode(error)))) return undefined;
    if (!(error instanceof SyntaxError)) throw error;
  }
  if (typeof identity?.id === 'string') return identity as Identity;
  throw new Failure(
    `${path} is damaged. It names the shop and the place of its databases, which are not affected. ` +
      'To repair it, see "A damaged identity" in docs/reference/launcher.md.',
    { code: 'damaged-identity' },
  );
}

export function updateIdentity(statePath: string, change: Partial<Identity>): void {
  writeDurableJson(join(statePath, 'identity.json'), { ...readIdentity(statePath), ...change });
}

/** Identifies a file or folder. A move within one disk keeps the inode, and a copy has another. Undefined if it is missing. */
export function inodeOf(path: string): string | undefined {
  try {
    const { dev, ino } = statSync(path, { bigint: true });
    return `${dev}:${ino}`;
  } catch {
    return undefined;
  }
}

export function isSameFile(one: string, other: string): boolean {
  const inode = inodeOf(one);
  return inode !== undefined && inode === inodeOf(other);
}

export function readJsonIfAllowed(path: string): unknown {
  try {
    return readJson(path);
  } catch (error) {
    if (errorCode(error) === 'EACCES') return undefined;
    throw error;
  }
}

export function readJson(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch (error) {
    if (errorCode(error) === 'ENOENT' || errorCode(error) === 'ENOTDIR') return undefined;
    // A file that is incomplete after a power failure counts as missing.
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** For content that the next start can write again. A power failure may leave the file incomplete. */
export function writeJson(path: string, content: unknown, mode = 0o644): void {
  replaceFile(path, textOf(content), mode, false);
}

export function writeDurableJson(path: string, content: unknown): void {
  writeFileDurably(path, textOf(content), 0o644);
}

/** The file is on disk when this returns. A power failure leaves the old content or the new content. */
export function writeFileDurably(path: string, content: string, mode: number): void {
  replaceFile(path, content, mode, true);
  const folder = openSync(dirname(path), 'r');
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}

function textOf(content: unknown): string {
  return `${JSON.stringify(content, null, 2)}\n`;
}

function replaceFile(path: string, content: string, mode: number, flush: boolean): void {
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, content, { mode, flush });
  // The umask reduces the mode above.
  chmodSync(temporary, mode);
  renameSync(temporary, path);
}
