import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { repositoryRoot } from '#launcher/repository.js';
import type { Section } from './section.js';

const resultsFolder = join(repositoryRoot, 'bench/results');

/**
 * Stores the result of a benchmark in the subfolder `new`, which git and the tests ignore. It omits every field named
 * `loads` (the detailed load of each machine), because these lists are long and no table reads them.
 */
export function saveResult(name: string, result: unknown, folder = resultsFolder): string {
  const path = join(folder, 'new', `${name}.json`);
  mkdirSync(dirname(path), { recursive: true });
  const json = JSON.stringify(result, (key, value: unknown) => (key === 'loads' ? undefined : value), 2);
  writeFileSync(path, `${json}\n`);
  return path;
}

/** Replaces the published results with the new results. @returns the names of their files */
export function adoptNewResults(folder = resultsFolder): string[] {
  const entries = existsSync(join(folder, 'new'))
    ? readdirSync(join(folder, 'new'), { recursive: true, encoding: 'utf8' })
    : [];
  const names = entries.filter((name) => name.endsWith('.json'));
  for (const name of names) renameSync(join(folder, 'new', name), join(folder, name));
  return names;
}

/** Undefined if it was never measured. */
export function readResult<Result>(name: string, folder = resultsFolder): Result | undefined {
  const path = join(folder, `${name}.json`);
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Result) : undefined;
}

/** Tables that were copied from the output of a command which keeps no result file, such as a lab. Sorted by title. */
export function readRecords(): Section[] {
  const folder = join(resultsFolder, 'measured');
  return readdirSync(folder)
    .map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as Section)
    .sort((one, other) => (one.title < other.title ? -1 : 1));
}
