import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { listFiles } from '#bootstrap/shared/folders.mjs';

const root = path.join(import.meta.dirname, '../../../..');
const deadlineMs = 60_000;

/** Tools that no other test starts could break unnoticed: their imports may fail to load without Jest. */
describe('the tools start without a test environment', () => {
  it.each(['bench.mjs', 'crash.mjs', 'simulate.mjs', 'test-containers.mjs'])(
    '%s --help',
    (command) => {
      const { NODE_OPTIONS: _jest, ...environment } = process.env;
      const { status, stdout, stderr } = spawnSync(process.execPath, [...command.split(' '), '--help'], {
        cwd: path.join(root, 'bootstrap/scripts'),
        encoding: 'utf8',
        env: environment,
        timeout: deadlineMs,
      });
      expect({ status, stderr }).toMatchObject({ status: 0 });
      expect(stdout).toMatch(/^Usage: /);
    },
    deadlineMs,
  );
});

/** Otherwise the installation of a package would cause a new build, possibly during a test. */
it('does not treat an installed package as a source file', () => {
  const sources = listFiles('.', '.ts');
  expect(sources).toContain('tests/system/other-machines/tools.test.ts');
  expect(sources.filter((source) => source.includes('node_modules'))).toEqual([]);
});
