import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { prepareOutputFiles } from './output-files.js';
import { newTempFolder } from '../../tests/support/run/temp-folder.js';

const folder = newTempFolder();
const earlier = join(folder, 'earlier.csv');
writeFileSync(earlier, 'figures');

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

test('refuses a report that would replace a file that the command reads', () => {
  expect(() => prepareOutputFiles({ log: './access.log' }, { requests: 'access.log' })).toThrow(
    '--requests and --log name the same file',
  );
});
