import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { Failure } from '#client/failure.js';
import type { Unit } from './unit.js';

const attemptSchema = z.object({
  unit: z.string(),
  commit: z.string(),
  outcome: z.enum(['passed', 'failed', 'skipped', 'unfinished']),
  /** By the wall clock. */
  startedAtMs: z.number().default(0),
  durationMs: z.number(),
  seed: z.number().optional(),
  /** The file with the output. Its name identifies the attempt. */
  log: z.string(),
  reason: z.string().optional(),
});
export type Attempt = z.infer<typeof attemptSchema>;

export const resultsFolder = '.test-results';
export const resultsFile = join(resultsFolder, 'results.jsonl');

/** The first line break ends a line that a crash has cut off. */
export function storeAttempt(attempt: Attempt): void {
  appendFileSync(resultsFile, `\n${JSON.stringify(attempt)}\n`, { flush: true });
}

/** An attempt is stored at its start as `unfinished`, and again at its end. The later line counts. */
export function readAttempts(): { attempts: Attempt[]; damagedLines: number[] } {
  const attempts = new Map<string, Attempt>();
  const damagedLines: number[] = [];
  const lines = existsSync(resultsFile) ? readFileSync(resultsFile, 'utf8').split('\n') : [];
  for (const [index, line] of lines.entries()) {
    try {
      const attempt = attemptSchema.parse(JSON.parse(line));
      attempts.set(attempt.log, attempt);
    } catch {
      if (line !== '') damagedLines.push(index + 1);
    }
  }
  return { attempts: [...attempts.values()], damagedLines };
}

/** Returns the duration of a unit's last pass, or else its estimate. */
export function expectedTime(
  { name, minutes }: Unit,
  attempts: readonly Attempt[],
): { minutes: number; source: 'measured' | 'estimated' } {
  const pass = attempts.findLast(({ unit, outcome }) => unit === name && outcome === 'passed');
  return pass ? { minutes: pass.durationMs / 60_000, source: 'measured' } : { minutes, source: 'estimated' };
}

/** Returns the commit, followed by a hash of any uncommitted changes: `4c33474e+9f2c01`. */
export function readCommit(): string {
  const commit = git('rev-parse', 'HEAD').slice(0, 8);
  // The tests in containers rewrite complete-build.txt.
  const changed = git(
    'diff',
    'HEAD',
    '--binary',
    '--no-ext-diff',
    '--',
    ':!tests/all/containers/complete-build.txt',
  );
  const added = listUntracked();
  if (changed === '' && added.length === 0) return commit;
  const hash = createHash('sha256').update(changed);
  for (const path of added) hash.update(path).update(lstatSync(path).isFile() ? readFileSync(path) : '');
  return `${commit}+${hash.digest('hex').slice(0, 6)}`;
}

/**
 * Returns the files that differ from the `commit` of an attempt. Uncommitted changes of that attempt are not known.
 * @returns undefined if this clone lacks the commit
 */
export function listChangesSince(commit: string): string[] | undefined {
  const [hash = ''] = /^[\da-f]+/.exec(commit) ?? [];
  if (spawnSync('git', ['cat-file', '-e', `${hash}^{commit}`]).status !== 0) return undefined;
  return [...pathsOf(git('diff', '-z', '--name-only', '--no-renames', hash, '--')), ...listUntracked()];
}

const pathsOf = (output: string): string[] => output.split('\0').filter(Boolean);
const listUntracked = (): string[] => pathsOf(git('ls-files', '-z', '--others', '--exclude-standard'));

function git(...args: string[]): string {
  try {
    return execFileSync('git', args, { encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 28 });
  } catch (error) {
    throw new Failure(
      `Results are stored by commit, so this needs a clone with git.\n${(error as Error).message}`,
    );
  }
}
