import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { waitFor } from '#client/wait-for.js';
import { stopWhenOrphaned } from '../../all/containers/engine.js';
import {
  expectedTime,
  readAttempts,
  readCommit,
  resultsFolder,
  storeAttempt,
  type Attempt,
} from './results.js';
import { describeAttempt } from './summary.js';
import type { Unit } from './unit.js';

/** A unit that needs longer is taken to hang. */
const maxMinutes = 120;
const maxCleanUpMs = 30_000;
const maxShownLines = 60;

const skipLine = /^(Skipped: |The \w+ (is|are) not tested: |✓ .*skipped, because).*/m;
/** The count of a run with at least one test, the last case of `npm run crash`, or the sum of `npm run simulate`. */
const closingLine = /^([1-9]\d* passed, 0 failed|✓ (\d+) of \2 |[1-9]\d* schedules in .*; 0 violations$)/m;

export async function runUnit(unit: Unit, interruption: AbortSignal): Promise<Attempt> {
  const { name, seed } = unit;
  const log = join(resultsFolder, `${name.replaceAll('/', '-')}-${Date.now()}.log`);
  const started: Attempt = {
    unit: name,
    commit: readCommit(),
    outcome: 'unfinished',
    startedAtMs: Date.now(),
    durationMs: 0,
    seed,
    log,
  };
  const { minutes } = expectedTime(unit, readAttempts().attempts);
  storeAttempt(started);
  console.log(`… ${name}  about ${Number(minutes.toFixed(1))} min  ${log}`);
  const startedAtMs = performance.now();
  const exit = await runProcess(unit, log, interruption);
  const output = readFileSync(log, 'utf8');
  const attempt: Attempt = {
    ...started,
    ...(interruption.aborted ? { reason: 'interrupted' } : judgeOutput(exit, output, unit.allowsSkips)),
    // If the code has changed meanwhile, the result belongs to neither commit.
    commit: [...new Set([started.commit, readCommit()])].join('..'),
    durationMs: Math.round(performance.now() - startedAtMs),
  };
  storeAttempt(attempt);
  if (attempt.outcome === 'failed') console.log(output.split('\n').slice(-maxShownLines).join('\n'));
  console.log(`${attempt.outcome === 'passed' ? '✓' : '✗'} ${describeAttempt(attempt).join('  ').trim()}`);
  return attempt;
}

/** Several commands exit with 0 if they lack root or a tool, so the exit code alone proves no pass. */
export function judgeOutput(
  exit: number | string,
  output: string,
  allowsSkips = false,
): Pick<Attempt, 'outcome' | 'reason'> {
  const [busy] = /^Another run of this test is using the engine/m.exec(output) ?? [];
  if (busy !== undefined) return { outcome: 'skipped', reason: busy };
  if (exit !== 0) return { outcome: 'failed', reason: typeof exit === 'number' ? `exit code ${exit}` : exit };
  const [skip] = skipLine.exec(output) ?? [];
  if (skip !== undefined && !allowsSkips) return { outcome: 'skipped', reason: skip };
  return closingLine.test(output)
    ? { outcome: 'passed' }
    : { outcome: 'failed', reason: 'no count of passed tests' };
}

/** Runs the command in its own process group, which ends with this process. @returns the exit code, or another cause */
async function runProcess(
  { command, env: ownEnv }: Unit,
  log: string,
  interruption: AbortSignal,
): Promise<number | string> {
  const file = openSync(log, 'w');
  // With UPDATE, tests would rewrite their golden files instead of comparing them.
  const env = { ...process.env, ...ownEnv, TRISTATE_TESTS: '', UPDATE: undefined };
  // A suite that is named by its path runs whole anyway. This variable also installs the programs of the suites on demand.
  if (command.join().includes('/on-demand/')) env.TRISTATE_TESTS = 'all';
  const child = spawn(process.execPath, command, { env, stdio: ['ignore', file, file], detached: true });
  closeSync(file);
  await once(child, 'spawn');
  const watcher = stopWhenOrphaned(process.execPath, '--eval', `process.kill(-${child.pid}, 'SIGINT')`);
  const signalGroup = (signal: NodeJS.Signals | 0): boolean => {
    try {
      return process.kill(-Number(child.pid), signal);
    } catch {
      return false;
    }
  };
  const findExit = (): number | string | null => child.exitCode ?? child.signalCode;
  await waitFor(() => findExit() !== null || interruption.aborted, {
    timeoutMs: maxMinutes * 60_000,
    intervalMs: 100,
  });
  const exit = findExit() ?? `no end after ${maxMinutes} min`;
  signalGroup('SIGINT');
  if (!(await waitFor(() => !signalGroup(0), { timeoutMs: maxCleanUpMs, intervalMs: 100 })))
    signalGroup('SIGKILL');
  watcher.kill('SIGKILL');
  return exit;
}
