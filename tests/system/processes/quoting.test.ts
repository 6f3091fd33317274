// Each function that quotes text is checked against the program that reads its result.
import { execFileSync } from 'node:child_process';
import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { maskAddresses, printable } from '#bootstrap/shared/safe-output.mjs';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { newTable } from '#input/table.js';

const signs = fc.constantFrom(
  ...Array.from('ab \'"`$\\#:;=*?~!{}[]()<>|&\t\né\u001b\u009b\u202e\r'),
  '\u001b[2J',
  '__proto__',
  'constructor',
);
const text = fc.string({ unit: signs, maxLength: 8 });
const seeded = { seed: 1, numRuns: 300 };

it('gives a shell each word unchanged', async () => {
  const words = await fc.sample(text, seeded);
  const printed = execFileSync('/bin/sh', ['-c', `printf '%s\\0' ${words.map(shellWord).join(' ')}`]);
  expect(printed.toString().split('\0').slice(0, -1)).toEqual(words);
});

it('gives a terminal no control character, and keeps the meaning of JSON', async () => {
  await fc.assert(
    fc.property(text, fc.boolean(), (value, isTerminal) => {
      expect(printable(`name: ${value}`, isTerminal).replace(/\r?\n|\t/g, '')).not.toMatch(/[\p{Cc}\u202e]/u);
      expect(JSON.parse(printable(JSON.stringify(value), isTerminal))).toBe(value);
    }),
    seeded,
  );
});

it('keeps the colours and the status line of Tristate only on a terminal', () => {
  const line = '\r\u001b[K\u001b[32m✓\u001b[0m';
  expect([printable(line, true), printable(line)]).toEqual([line, '\\u000d\\u001b[K\\u001b[32m✓\\u001b[0m']);
});

it.each([
  ['redis://:p@ss@cache:6379/0', 'redis://:***@cache:6379/0'],
  ['see https://token@host/a@b', 'see https://***@host/a@b'],
  ['{"url":"http://host/?a=1&api_key=abc"}', '{"url":"http://host/?a=1&api_key=***"}'],
  [
    'postgres://orders@db:5432/orders http://localhost:8081/#code',
    'postgres://orders@db:5432/orders http://localhost:8081/#code',
  ],
])('prints the address %s as %s', (address, masked) => {
  expect(maskAddresses(address)).toBe(masked);
});

it('stores any key in a table', async () => {
  await fc.assert(
    fc.property(text, (key) => {
      expect(newTable()[key]).toBeUndefined();
      expect(Object.entries(newTable([[key, 1]]))).toEqual([[key, 1]]);
    }),
    { ...seeded, examples: [['__proto__'], ['constructor']] },
  );
});
