import { mkdtempSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Journal } from './journal.js';

const conditions = { 'the computer': '2 cores', "the shop's code": 'abc' };
let folder: string;
let file: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'journal-'));
  file = join(folder, 'journal.jsonl');
});
afterEach(() => rmSync(folder, { recursive: true }));

test.each([1, 20, 120])('a crash that cuts %i bytes off the last entry loses only that entry', (bytes) => {
  const first = new Journal(conditions, file);
  first.add('one', { rate: 1 });
  first.add('two', { rate: 2 });
  truncateSync(file, statSync(file).size - bytes);
  const second = new Journal(conditions, file);
  expect([second.isDone('one'), second.isDone('two')]).toEqual([true, false]);
  second.add('two', { rate: 3 });
  const third = new Journal(conditions, file);
  expect([third.find('one'), third.find('two')]).toEqual([{ rate: 1 }, { rate: 3 }]);
});

test('a measurement that other programs disturbed is kept until its repetition replaces it', () => {
  new Journal(conditions, file).add('one', 1, [{ code: 'starved', text: '' }]);
  const resumed = new Journal(conditions, file);
  expect([resumed.isDone('one'), resumed.find('one')]).toEqual([false, 1]);
  resumed.add('one', 2, [{ code: 'load-late', text: '' }]);
  const last = new Journal(conditions, file);
  expect([last.isDone('one'), last.find('one')]).toEqual([true, 2]);
});

test('other conditions are refused, and the message names what has changed', () => {
  new Journal(conditions, file).add('one', 1);
  expect(() => new Journal({ ...conditions, "the shop's code": 'def' }, file)).toThrow(
    "this has changed: the shop's code. ",
  );
});

test('another file is refused, and stays as it is', () => {
  writeFileSync(file, 'my notes\n');
  expect(() => new Journal(conditions, file)).toThrow('is no journal');
  expect(readFileSync(file, 'utf8')).toBe('my notes\n');
});
