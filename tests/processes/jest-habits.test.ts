import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from '@jest/globals';
import { namesPath, toBuiltTest } from '#bootstrap/test-paths.mjs';
import { newTempFolder } from '../run/temp-folder.js';

const module = 'tools/kube/kubectl-errors';
const source = `${module}.test.ts`;

it("finds the build of a test's source, as people and editors name it", () => {
  for (const path of [source, `./${source}`, resolve(source), resolve(source).replaceAll('.', '\\.')])
    expect(toBuiltTest(path)).toBe(`dist/${module}.test.js`);
  expect(['errors.test.ts', 'errors', '-t'].map(toBuiltTest)).toEqual(['errors.test.js', 'errors', '-t']);
});

it("does not take an option's value for a path, which would select the suites on demand too", () => {
  expect(namesPath(['--outputFile', 'result.json', '-t', 'sold out'])).toBe(false);
  expect(namesPath(['--runTestsByPath', source])).toBe(true);
});

it('runs a source file with plain Jest, and reports its coverage by TypeScript file', () => {
  const folder = newTempFolder();
  const args = [
    'node_modules/.bin/jest',
    source,
    '--reporters=default',
    '--coverage',
    `--coverageDirectory=${folder}`,
  ];
  const env = { ...process.env, NODE_OPTIONS: '', TRISTATE_TESTS: '' };
  const { status, stderr } = spawnSync(process.execPath, args, { env, encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: expect.stringContaining('1 passed, 1 total') });
  expect(readFileSync(join(folder, 'lcov.info'), 'utf8').match(/^SF:.*/gm)).toEqual([`SF:${module}.ts`]);
});
