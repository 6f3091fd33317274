import { open, rename } from 'node:fs/promises';
import path from 'node:path';

/** A new or renamed file is on disk only after its folder is. */
export async function syncFolder(folder: string): Promise<void> {
  const handle = await open(folder, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Writes a file that exists completely, or not at all. Each part is read after the previous one is written. */
export async function writeDurably(file: string, parts: Iterable<Uint8Array>): Promise<void> {
  const temporary = `${file}.new`;
  const handle = await open(temporary, 'w');
  try {
    for (const part of parts) await handle.writeFile(part);
    await handle.sync();
  } finally {
    await handle.close();
  }
  await rename(temporary, file);
  await syncFolder(path.dirname(file));
}

export async function truncateDurably(file: string, bytes: number): Promise<void> {
  const handle = await open(file, 'r+');
  try {
    await handle.truncate(bytes);
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** The disk, the quota or the limit of this process leaves no space. */
export function isDiskFull(error: unknown): boolean {
  const codes: readonly unknown[] = ['ENOSPC', 'EDQUOT', 'EFBIG'];
  return error instanceof Error && 'code' in error && codes.includes(error.code);
}
