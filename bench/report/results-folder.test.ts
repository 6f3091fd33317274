import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { newTempFolder } from '../../tests/support/run/temp-folder.js';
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

test('a result in a subfolder is saved and adopted beside the other results of that subfolder', () => {
  const folder = newTempFolder();
  mkdirSync(join(folder, 'measured'));
  writeFileSync(join(folder, 'measured/other.json'), '1');
  saveResult('measured/idle', 2, folder);
  expect(adoptNewResults(folder)).toEqual(['measured/idle.json']);
  expect([readResult('measured/other', folder), readResult('measured/idle', folder)]).toEqual([1, 2]);
});
