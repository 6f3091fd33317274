import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { readEnvValue } from './env-file.js';

const read = (text: string) => readEnvValue('.env', text, 'KEY');

it.each([
  ['KEY=pa#ss', 'pa#ss'],
  ['KEY=#pass', '#pass'],
  ['A=1\n   \nKEY=a b=$c\\n\n', 'a b=$c\\n'],
  ['  # KEY=old\n  KEY=new\r\n', 'new'],
  ['\ufeffKEY=first', 'first'],
  ['KEY=\nA=1', ''],
  ['OTHER_KEY=1', undefined],
])('reads %j', (text, value) => {
  expect(read(text)).toBe(value);
});

it.each([
  'KEY="hunter2"',
  "KEY='hunter2'",
  'export KEY=hunter2',
  'KEY = hunter2',
  'KEY=hunter2 # live',
  'KEY=hunter2 ',
  'KEY: hunter2',
])('names the line of %j, and not its value', (line) => {
  expect(() => read(`A=1\n${line}\n`)).toThrow(/^\.env:2: (?!.*hunter2)/);
});

it.each([
  'KEY=-----BEGIN PRIVATE KEY-----\nMC4CAQAwhunter2\n-----END PRIVATE KEY-----\n',
  'KEY="-----BEGIN PRIVATE KEY-----\r\nMC4CAQAwhunter2\r\n-----END PRIVATE KEY-----"\r\n',
  'KEY=-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,hunter2\n',
  'KEY=TUM0Q0FRQXdC\nhunter2AQw==\nB=2',
  'KEY=TUM0Q0FRQXdC\nhunter2AQwE=\nB=2',
  'KEY={\n  "token": "hunter2"\n}',
])('names the second line of the value in %j', (text) => {
  expect(() => read(text)).toThrow(/^\.env:2: (?!.*hunter2).*KEY in line 1/);
});

it('reads a value before comments, empty variables, and the lines of other programs', () => {
  for (const rest of ['# a note\n\nB=', 'export B="x\ny"', 'B = 2', 'API='])
    expect(read(`KEY=a\n${rest}`)).toBe('a');
});

it('names both lines of a repeated variable', () => {
  expect(() => read('KEY=a\n\nKEY=b')).toThrow('.env:3: KEY is already set in line 1');
});

it('gives any value as kubectl does, or names its line', async () => {
  const value = fc.string({ unit: fc.constantFrom(...Array.from('ab #"\'`$=\\n\té')) });
  await fc.assert(
    fc.property(value, (written) => {
      let result: string | undefined;
      try {
        result = read(`A=1\nKEY=${written}\nB="2"\n`);
      } catch (error) {
        result = (error as Error).message.slice(0, '.env:2:'.length);
      }
      expect([written, '.env:2:']).toContain(result);
    }),
    { seed: 1, numRuns: 1_000 },
  );
});
