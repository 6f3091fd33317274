import { afterEach, expect, jest, test } from '@jest/globals';
import { balancingReport } from '#labs/balancing/report.js';
import { newTextOutput } from './lab-output.js';

const { isTTY } = process.stderr;

afterEach(() => {
  jest.restoreAllMocks();
  process.stderr.isTTY = isTTY;
});

const step = { kind: 'step', code: 'measure', scenario: 'even', strategy: 'ewma', round: 2 };
const text = '… even: measuring ewma, round 2';
const rowsReport = { ...balancingReport, hasTablePerAct: undefined };

test.each([
  ['whole tables', 'a pipe', balancingReport, [`${text}\n`]],
  ['whole tables', 'a terminal', balancingReport, [`\r\u001b[K${text}`]],
  ['rows', 'a pipe', rowsReport, []],
  ['rows', 'a terminal', rowsReport, [`\r\u001b[K${text}`]],
])('the steps of a lab that prints %s to %s never interrupt a table', (_acts, target, report, written) => {
  process.stderr.isTTY = target === 'a terminal';
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  newTextOutput(report)(step);
  expect(write.mock.calls.map(([chunk]) => chunk)).toEqual(written);
});
