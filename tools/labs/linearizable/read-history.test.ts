import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readHistory } from './read-history.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';

const folder = newTempFolder();

function read(...lines: readonly string[]): ReturnType<typeof readHistory> {
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, lines.join('\n'));
  return readHistory(file);
}

const invoke = '{"process": 0, "type": "invoke", "f": "cas", "value": [null, 4]}';

test('an operation has the outcome of its last line, and without one an unknown outcome', async () => {
  const end = '{"process": 0, "type": "fail", "f": "cas", "value": null}';
  const found = await read(invoke, end, '{"process": "b", "type": "invoke", "f": "write", "value": "x"}');
  expect(found.get('')).toEqual([
    { process: '0', outcome: 'failed', invokedAt: 1, endedAt: 2, f: 'cas', expected: null, value: 4 },
    { process: 'b', outcome: 'unknown', invokedAt: 3, endedAt: Infinity, f: 'write', value: 'x' },
  ]);
});

test.each([
  ['Line 1 of the history is not JSON', ['# comment']],
  ['Line 1 of the history: `f` is invalid', ['{"process": 0, "type": "ok", "f": "delete"}']],
  ['Line 1 of the history: process 0 ends a read', ['{"process": 0, "type": "ok", "f": "read"}']],
  ['Line 2 of the history: process 0 has not ended its operation of line 1', [invoke, invoke]],
  ['the value of a cas is [expected, new]', ['{"process": 0, "type": "invoke", "f": "cas", "value": 1}']],
])('%s', async (message, lines) => {
  await expect(read(...lines)).rejects.toThrow(message);
});
