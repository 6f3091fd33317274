import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { formatScenario, parseScenario, runScenario } from './scenario.js';

/**
 * Expected effects of each protocol for each event, in text files beside this one. `UPDATE=1 npm test`
 * rewrites them; review the difference.
 */
const folder = path.resolve(import.meta.dirname, '../../../../tests/npm-test/scenarios');
const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.txt'))
  .sort();

describe('the protocols match their scenarios', () => {
  it.each(files)('%s', (name) => {
    const file = path.join(folder, name);
    const written = readFileSync(file, 'utf8');
    const actual = formatScenario(runScenario(parseScenario(written)));
    if (process.env['UPDATE'] === '1') writeFileSync(file, actual);
    else expect(actual).toBe(written);
  });
});
