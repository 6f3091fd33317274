import { expect, test } from '@jest/globals';
import { newTempFolder } from '../../tests/run/temp-folder.js';
import { adoptNewResults, readResult, saveResult } from './results-folder.js';

test('a new result replaces the published result only when it is adopted', () => {
  const folder = newTempFolder();
  expect(adoptNewResults(folder)).toEqual([]);
  saveResult('dbos', { rate: 1 }, folder);
  adoptNewResults(folder);
  saveResult('dbos', { rate: 2 }, folder);
  expect(readResult('dbos', folder)).toEqual({ rate: 1 });
  expect(adoptNewResults(folder)).toEqual(['dbos.json']);
  expect(readResult('dbos', folder)).toEqual({ rate: 2 });
});
