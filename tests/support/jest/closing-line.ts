import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '#bootstrap/shared/folders.mjs';
import { readStarts } from './start-times.js';

interface SuiteResult {
  testFilePath: string;
  testExecError?: unknown;
  perfStats: { runtime: number };
  testResults: { fullName: string; status: string; duration?: number | null }[];
}

export interface RunResults {
  numTotalTestSuites: number;
  numPassedTests: number;
  numFailedTests: number;
  numPendingTests: number;
  numTodoTests: number;
  numRuntimeErrorTestSuites: number;
  testResults: SuiteResult[];
}

const MIN_LISTED_MS = 1_000;
const MAX_LISTED = 15;

const timesFile = path.resolve(import.meta.dirname, '../../../suite-times.json');

/**
 * Prints the times of suites and slow tests after a run, and one machine-readable line: `12 passed, 0 failed,
 * 1 skipped`. dist/suite-times.json has all times.
 */
export default class ClosingLine {
  constructor(private readonly config: { testNamePattern?: string; watch?: boolean; watchAll?: boolean }) {}

  onRunComplete(_contexts: unknown, results: RunResults): void {
    if (this.config.watch || this.config.watchAll) return;
    const suites = suiteTimes(results.testResults);
    const starts = readStarts();
    mkdirSync(path.dirname(timesFile), { recursive: true });
    writeFileSync(timesFile, `${JSON.stringify({ suites, starts }, null, 2)}\n`);
    const lines = [
      ...listed('Slowest suites:', suites),
      ...listed('Slowest starts of shops and servers:', starts),
      ...listed('Slowest tests:', testTimes(results.testResults)),
      ...skippedLines(results.testResults, this.config.testNamePattern),
      ...failedLines(results.testResults),
      closingLine(results),
    ];
    // Jest prints its summary in the last reporter, so this waits for the exit. Both write to stderr.
    process.once('exit', () => process.stderr.write(`\n${lines.join('\n')}\n`));
  }
}

export function closingLine(results: Omit<RunResults, 'testResults' | 'numTotalTestSuites'>): string {
  // A suite that fails to load runs no test, and must not count as a success.
  const failed = results.numFailedTests + results.numRuntimeErrorTestSuites;
  const skipped = results.numPendingTests + results.numTodoTests;
  const line = `${results.numPassedTests} passed, ${failed} failed`;
  return skipped === 0 ? line : `${line}, ${skipped} skipped`;
}

/** Names the tests that skipped themselves. Jest gives the same status to the tests that `-t` has not selected. */
export function skippedLines(suites: readonly SuiteResult[], testNamePattern = ''): string[] {
  const selected = new RegExp(testNamePattern, 'i');
  return suites
    .flatMap((suite) => suite.testResults)
    .filter(({ status, fullName }) => !['passed', 'failed'].includes(status) && selected.test(fullName))
    .map(({ fullName }) => `Skipped: ${fullName}`);
}

/** Names the failed tests, and the suites that failed outside their tests. `.ci/run` repeats these lines at its end. */
export function failedLines(suites: readonly SuiteResult[]): string[] {
  return suites.flatMap(({ testFilePath, testExecError, testResults }) => {
    const suite = `Failed: ${path.relative(root, testFilePath)}`;
    const failed = testResults.filter(({ status }) => status === 'failed');
    return [...(testExecError ? [suite] : []), ...failed.map(({ fullName }) => `${suite}: ${fullName}`)];
  });
}

export interface Time {
  readonly name: string;
  readonly durationMs: number;
}

function suiteTimes(suites: readonly SuiteResult[]): Time[] {
  return suites
    .map(({ testFilePath, perfStats }) => ({
      name: path.relative(root, testFilePath).replace(/\.test\.ts$/, ''),
      durationMs: perfStats.runtime,
    }))
    .sort(bySlowest);
}

function testTimes(suites: readonly SuiteResult[]): Time[] {
  return suites
    .flatMap((suite) => suite.testResults)
    .map((test) => ({ name: test.fullName, durationMs: test.duration ?? 0 }));
}

function listed(title: string, times: readonly Time[]): string[] {
  const slow = times
    .filter(({ durationMs }) => durationMs >= MIN_LISTED_MS)
    .sort(bySlowest)
    .slice(0, MAX_LISTED);
  if (slow.length === 0) return [];
  return [title, ...slow.map(({ name, durationMs }) => `${seconds(durationMs)}  ${name}`), ''];
}

function bySlowest(one: Time, other: Time): number {
  return other.durationMs - one.durationMs;
}

function seconds(durationMs: number): string {
  return `${(durationMs / 1_000).toFixed(1).padStart(7)} s`;
}
