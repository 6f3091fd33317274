import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';

import { pressureFolder } from './limits.js';
import { PressureFiles } from './pressure-files.js';
import { newTempFolder } from '../../tests/support/run/temp-folder.js';

const prefix = newTempFolder();

const present = (): string[] => readdirSync(join(prefix, pressureFolder)).sort();

test('there is a file for each overloaded service, and none from an earlier run', () => {
  const files = new PressureFiles(prefix);
  expect(present()).toEqual([]);
  files.update(['order', 'search']);
  files.update(['order', 'inventory']);
  expect(present()).toEqual(['inventory', 'order']);
  const nextRun = new PressureFiles(prefix);
  nextRun.update(['order']);
  expect(present()).toEqual(['order']);
  nextRun.update([]);
  expect(present()).toEqual([]);
});
