import { describe, expect, it } from '@jest/globals';
import { root } from '#bootstrap/shared/folders.mjs';
import { closingLine, failedLines, skippedLines } from './closing-line.js';

const none = {
  numPassedTests: 0,
  numFailedTests: 0,
  numPendingTests: 0,
  numTodoTests: 0,
  numRuntimeErrorTestSuites: 0,
};

describe('the closing line of a test run', () => {
  it('counts what passed and what failed', () => {
    expect(closingLine({ ...none, numPassedTests: 12, numFailedTests: 3 })).toBe('12 passed, 3 failed');
  });

  it('includes skipped tests only if there are some', () => {
    expect(closingLine({ ...none, numPassedTests: 1, numPendingTests: 1, numTodoTests: 1 })).toBe(
      '1 passed, 0 failed, 2 skipped',
    );
  });

  it('counts a suite that failed to load as failed', () => {
    expect(closingLine({ ...none, numRuntimeErrorTestSuites: 1 })).toBe('0 passed, 1 failed');
  });
});

it('names a skipped test, unless -t has omitted it', () => {
  const testResults = [
    { fullName: 'run-01 starts', status: 'passed' },
    { fullName: 'run-01 needs root', status: 'pending' },
    { fullName: 'run-02 starts', status: 'pending' },
  ];
  expect(skippedLines([{ testResults }], 'RUN-01')).toEqual(['Skipped: run-01 needs root']);
  expect(skippedLines([{ testResults }])).toHaveLength(2);
});

it('names each failed test, and a suite that failed to load', () => {
  const testResults = [
    { fullName: 'a shop starts', status: 'passed' },
    { fullName: 'a shop stops', status: 'failed' },
  ];
  const suites = [
    { testFilePath: `${root}/tests/shop.test.ts`, testResults },
    { testFilePath: `${root}/tests/broken.test.ts`, testExecError: {}, testResults: [] },
  ];
  expect(failedLines(suites)).toEqual([
    'Failed: tests/shop.test.ts: a shop stops',
    'Failed: tests/broken.test.ts',
  ]);
});
