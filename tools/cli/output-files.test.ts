import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { prepareOutputFiles } from './output-files.js';

const folder = mkdtempSync(join(tmpdir(), 'output-files-'));
const earlier = join(folder, 'earlier.csv');
writeFileSync(earlier, 'figures');
afterAll(() => rmSync(folder, { recursive: true }));

test('missing folders are created before the run, and no file changes', () => {
  prepareOutputFiles({ html: join(folder, 'new/reports/load.html'), csv: earlier, log: undefined });
  expect(readdirSync(join(folder, 'new/reports'))).toEqual([]);
  expect(readFileSync(earlier, 'utf8')).toBe('figures');
});

test.each([
  ['it is a folder', { html: folder }],
  ['a part of its path is not a folder', { html: join(earlier, 'load.html') }],
  ['--csv and --log name the same file', { csv: earlier, log: `${folder}/./earlier.csv` }],
])('a path is refused before the run: %s', (message, files) => {
  expect(() => prepareOutputFiles(files)).toThrow(message);
});
