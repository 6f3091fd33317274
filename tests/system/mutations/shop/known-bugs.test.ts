import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { root } from '../../chart/tools.js';
import { knownBugs } from './known-bugs.js';

/** `npm run test:mutations` puts each of these bugs back, and its suite must fail. */
describe('a known bug can be put back', () => {
  it.each(knownBugs)('$bug', ({ file, search, suite }) => {
    const text = readFileSync(path.join(root, file), 'utf8');
    // After a change of the code, change the text in known-bugs.ts as well.
    expect(text.split(search)).toHaveLength(2);
    expect(existsSync(path.join(root, `${suite}.ts`))).toBe(true);
  });
});
