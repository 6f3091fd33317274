import { existsSync, mkdtempSync, readdirSync, rmdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

import { errorCode } from '#client/error-code.js';

const probePrefix = '.tristate-probe-';

/** Files that Finder and Explorer leave in a folder that a person has opened. */
const viewerFiles = ['.DS_Store', 'desktop.ini', 'Thumbs.db'];

/** The path itself if it exists, otherwise the nearest folder above it that does. */
export function nearestExisting(path: string): string {
  return existsSync(path) ? path : nearestExisting(dirname(resolve(path)));
}

/** Why a new shop cannot use this folder; undefined if it can. */
export function findProblemOfNewFolder(path: string): string | undefined {
  const problem = findWriteProblem(path);
  if (problem !== undefined || !existsSync(path)) return problem;
  const isForeign = (name: string): boolean => !viewerFiles.includes(name) && !name.startsWith(probePrefix);
  return readdirSync(path).some(isForeign) ? `${path} contains other files.` : undefined;
}

/** Why private files cannot be created in this folder, which need not exist yet; undefined if they can. */
export function findWriteProblem(path: string): string | undefined {
  const existing = nearestExisting(path);
  if (!statSync(existing).isDirectory()) return `${existing} is not a folder.`;
  let probe: string;
  try {
    probe = mkdtempSync(join(existing, probePrefix));
  } catch (error) {
    return `You cannot write to ${existing} (${String(errorCode(error))}).`;
  }
  const isPrivate = (statSync(probe).mode & 0o077) === 0;
  rmdirSync(probe);
  if (isPrivate) return undefined;
  return `${existing} is on a disk without Unix permissions, such as a Windows drive in WSL, which PostgreSQL refuses.`;
}
