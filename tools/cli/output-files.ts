import { accessSync, constants, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { errorCode } from '#client/error-code.js';
import { Failure } from '#client/failure.js';

const causes: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EEXIST: 'a part of its path is not a folder',
  ENOTDIR: 'a part of its path is not a folder',
  ENOSPC: 'the disk is full',
  EROFS: 'the file system is read-only',
};

/**
 * Checks before a run that its reports can be saved, and creates their folders. Existing files keep their content.
 *
 * @param files the path of each option, by its name
 * @param inputs the files that the command reads, which no report may replace
 */
export function prepareOutputFiles(
  files: Readonly<Record<string, string | undefined>>,
  inputs: Readonly<Record<string, string | readonly string[] | undefined>> = {},
): void {
  const optionsByPath = new Map<string, string>();
  for (const [option, paths = []] of Object.entries(inputs))
    for (const path of [paths].flat()) optionsByPath.set(resolve(path), option);
  for (const [option, file] of Object.entries(files)) {
    if (file === undefined) continue;
    const other = optionsByPath.get(resolve(file));
    if (other !== undefined) throw new Failure(`--${other} and --${option} name the same file, ${file}.`);
    optionsByPath.set(resolve(file), option);
    explainErrors(file, () => requireWritable(file));
  }
}

export function writeOutputFile(file: string, content: string | Buffer): void {
  explainErrors(file, () => writeFileSync(file, content));
}

function requireWritable(file: string): void {
  const existing = statSync(resolve(file), { throwIfNoEntry: false });
  if (file.endsWith('/') || existing?.isDirectory()) throw new Error('it is a folder. Name a file');
  if (existing !== undefined) return accessSync(file, constants.W_OK);
  createFolder(dirname(resolve(file)));
  writeFileSync(file, '', { flag: 'wx' });
  rmSync(file);
}

/** Node's recursive mkdir never returns on a file system that answers ENOENT, as /proc does. */
function createFolder(folder: string): void {
  if (statSync(folder, { throwIfNoEntry: false }) !== undefined) return;
  createFolder(dirname(folder));
  mkdirSync(folder);
}

function explainErrors(file: string, write: () => void): void {
  try {
    write();
  } catch (cause) {
    const reason = causes[String(errorCode(cause))] ?? (cause as Error).message;
    throw new Failure(`Cannot write "${file}": ${reason}.`, { cause });
  }
}
