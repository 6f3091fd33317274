/** The user of an installed package works outside the package's folder. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { projectOfProgram } from '#launcher/plan/values/declared-services.js';
import { cliPath } from '../e2e/shop.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

const cwd = realpathSync(newTempFolder('商店 (1)@'));
const run = (line) => spawnSync(process.execPath, [cliPath, ...line.split(' ')], { cwd, encoding: 'utf8' });

it("files and programs are looked for in the user's folder first, and then in the package", () => {
  const shipped = 'dist/bundle/services/inventory/main.js';
  mkdirSync(join(cwd, 'examples/releases'), { recursive: true });
  writeFileSync(
    join(cwd, 'examples/releases/failing.yaml'),
    'services: { order: { canary: { program: ./mine.mjs } } }',
  );
  writeFileSync(join(cwd, 'mine.mjs'), '');
  const files = '-f examples/releases/wrong.yaml -f examples/releases/failing.yaml';
  const { stdout } = run(`up --dry-run --json ${files} --set services.inventory.program=${shipped}`);
  expect(JSON.parse(stdout).values.services).toMatchObject({
    account: { canary: { program: 'examples/releases/wrong' } },
    order: { canary: { program: join(cwd, 'mine.mjs') } },
    inventory: { program: shipped },
  });
  expect(run('run --check experiments/bad-release.yaml')).toMatchObject({ status: 0 });
});

it("the error for a missing program names the user's folder", () => {
  expect(run('up --dry-run --set services.order.program=none.mjs').stderr).toContain(
    `${join(cwd, 'none.mjs')} does not exist`,
  );
});

it('a folder must exist, although another folder has a program of its name', () => {
  const { stderr, status } = run(
    'up --dry-run -f examples/shipping/values.yaml --set services.shipping.program=services/shipping',
  );
  expect(stderr).toContain('services/shipping/main.ts does not exist: did you mean examples/shipping?');
  expect(status).toBe(1);
});

it('a built program runs in the folder of its package.json', () => {
  const project = join(cwd, 'cats');
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{}');
  expect(projectOfProgram(join(project, 'dist/src/main.js'))).toBe(project);
  expect(projectOfProgram('examples/shipping')).toBeUndefined();
});
