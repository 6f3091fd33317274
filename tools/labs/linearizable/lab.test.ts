import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { LabHost } from '#shop-access/lab-host.js';
import { linearizableLab, type LinearizableResult } from './lab.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';

const folder = newTempFolder();

function judge(content: string | Buffer, sizeBytes?: number): Promise<LinearizableResult> {
  const history = join(folder, 'history');
  writeFileSync(history, content);
  if (sizeBytes !== undefined) truncateSync(history, sizeBytes);
  return linearizableLab.run({} as LabHost, { history }, () => undefined);
}

/** The two lines of a successful operation. Value and times are JSON, so that their digits stay as they are. */
function operation(f: string, value: string, times: readonly string[] = []): string {
  const line = (type: string, time = 'null'): string =>
    `{"process":"${f}","type":"${type}","f":"${f}","value":${value},"time":${time}}\n`;
  return line('invoke', times[0]) + line('ok', times[1]);
}

const writeThenRead = (written: string, read: string): string =>
  operation('write', written) + operation('read', read);
/** The file has the read of the empty register first, and the times have the write first. */
const unsorted = (...times: string[]): string =>
  operation('read', 'null', times.slice(2)) + operation('write', '1', times);
const asArray = (text: string): string => `[${text.trim().replaceAll('\n', ',')}]`;

test.each<[string, (text: string) => string | Buffer]>([
  ['with a byte order mark', (text) => `\uFEFF${text}`],
  ['in UTF-16 with CRLF', (text) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['as an array in one line', asArray],
  ['as an indented array', (text) => JSON.stringify(JSON.parse(asArray(text)), null, 2)],
  ['with capitals', (text) => text.replace(/"\w+"/g, (word) => word.toUpperCase())],
  [
    'with faults',
    (text) => `{"process":"nemesis","type":"info","f":"start","value":{"cut":"\\"}"}}\n${text}`,
  ],
])('a history %s keeps its verdict', async (_, save) => {
  expect((await judge(save(writeThenRead('1', '1')))).verdict).toBe('linearizable');
  expect((await judge(save(writeThenRead('1', 'null')))).verdict).toBe('not-linearizable');
});

test.each([
  ['9007199254740993', '9007199254740993', 'linearizable'],
  ['9007199254740993', '9007199254740992', 'not-linearizable'],
  ['10', '10.00000000000000000', 'linearizable'],
  ['0.1', '0.10000000000000001', 'unknown'],
  ['1', '"1"', 'unknown'],
  ['1', '"nil"', 'unknown'],
])('a write of %s and a read of %s are %s', async (written, read, verdict) => {
  expect((await judge(writeThenRead(written, read))).verdict).toBe(verdict);
});

test.each([
  ['1e-7', '0.5', '9', '10'],
  ['1', '2', '3', '4'].map((last) => `170000000000000000${last}`),
  ['12:00:00+02:00', '10:00:00.0000001Z', '10:00:00.0000002Z', '10:00:01Z'].map(
    (time) => `"2024-05-01T${time}"`,
  ),
])('times such as %s decide the order, and the verdict names the lines of the file', async (...times) => {
  expect(await judge(unsorted(...times))).toMatchObject({
    verdict: 'not-linearizable',
    notes: ['sorted-by-time'],
    contradiction: { lines: [1, 2] },
  });
});

const valid = writeThenRead('1', '1');

test.each([
  ['has the same time as line', unsorted('1', '2', '2', '3')],
  ['every event needs a time', unsorted('1', '2', '3')],
  ['another format', unsorted('1', '2', '3', '"noon"')],
  ['has no `value`', valid.replaceAll('value', 'val')],
  ['the value of the write differs', valid.replace('1', '2')],
  ['the key differs', valid.replace('"invoke"', '$&,"key":"a"').replace('"ok"', '$&,"key":"b"')],
  ['every operation has a `key`', valid.replace('"invoke"', '$&,"key":"a"')],
  ['cut off', asArray(valid).slice(0, -1)],
  ['cut off', valid.slice(0, -5)],
])('an ambiguous history gets no verdict: %s', async (reason, text) => {
  expect(await judge(text)).toMatchObject({ verdict: 'unknown', reason: expect.stringContaining(reason) });
});

test('a history of 200 MB is refused by its size', async () => {
  expect(await judge(valid, 200_000_000)).toMatchObject({
    reason: expect.stringContaining('limit of 128 MiB'),
  });
});

test('without a file, the lab finds the stale read of its example', async () => {
  const result = await linearizableLab.run({} as LabHost, linearizableLab.params.parse({}), () => undefined);
  expect(result).toMatchObject({ verdict: 'not-linearizable', operations: 4 });
});
