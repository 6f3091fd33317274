import { afterEach, expect, jest, test } from '@jest/globals';
import { newTextOutput } from './lab-output.js';

const { isTTY } = process.stderr;

afterEach(() => {
  jest.restoreAllMocks();
  process.stderr.isTTY = isTTY;
});

const step = { kind: 'step', code: 'measure' };
const text = '… measuring';
const rowsReport = { steps: { measure: () => 'measuring' }, act: () => 'a row' };
const tablesReport = { ...rowsReport, hasTablePerAct: true };

test.each([
  ['whole tables', 'a pipe', tablesReport, [`${text}\n`]],
  ['whole tables', 'a terminal', tablesReport, [`\r\u001b[K${text}`]],
  ['rows', 'a pipe', rowsReport, []],
  ['rows', 'a terminal', rowsReport, [`\r\u001b[K${text}`]],
])('the steps of a lab that prints %s to %s never interrupt a table', (_acts, target, report, written) => {
  process.stderr.isTTY = target === 'a terminal';
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  newTextOutput(report)(step);
  expect(write.mock.calls.map(([chunk]) => chunk)).toEqual(written);
});
