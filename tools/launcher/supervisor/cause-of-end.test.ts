import { spawnSync } from 'node:child_process';
import { describe, expect, it } from '@jest/globals';
import { asText, findCauseOfEnd } from './cause-of-end.js';

const record = (level: string, msg: string, err?: object): string => JSON.stringify({ level, msg, err });
const ready = record('info', 'ready');

describe('the cause of an end', () => {
  it('is the whole message of a fatal line, with the first frame of own code', () => {
    const stack =
      'Error: x\n    at a (/app/node_modules/nest/a.js:1:1)\n    at Cats.init (/app/src/cats.ts:7:3)';
    const fatal = record('fatal', 'the process could not start', {
      message: 'No "cats".\n\nTry dogs.',
      stack,
    });
    expect(findCauseOfEnd([ready, fatal], true)).toBe(
      'No "cats".\n  Try dogs.\n  at Cats.init (/app/src/cats.ts:7:3)',
    );
    expect(asText(fatal)).toBe('fatal: the process could not start: No "cats".');
  });

  it.each([
    ['throw new TypeError("no cats")', /^TypeError: no cats/],
    ['import "./missing.js"', /^Error \[ERR_MODULE_NOT_FOUND\]: Cannot find module .*missing\.js/],
    ['console.error("PORT is missing"); process.exitCode = 1', /^PORT is missing$/],
  ])('is what Node prints for %s', (script, cause) => {
    const { stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], {
      encoding: 'utf8',
    });
    expect(findCauseOfEnd(['earlier text', ready, ...stderr.split('\n')], true)).toMatch(cause);
  });

  it('is no fatal line that the process has survived, and no text of a process that still runs', () => {
    const survived = [record('fatal', 'a transaction was stopped'), ...Array<string>(10).fill(ready)];
    expect(findCauseOfEnd(survived, true)).toBeUndefined();
    expect(findCauseOfEnd(['Warning: slow'], false)).toBeUndefined();
  });
});
