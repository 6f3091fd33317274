import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { namesPath, selectsSuites, toSourcePath } from '#bootstrap/shared/test-paths.mjs';
import { waitUntil } from '../e2e/wait-until.js';
import { copyRepository } from '../../support/run/copy-repository.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

const module = 'tools/deploy/kube/kubectl-errors';
const source = `${module}.test.ts`;

it("finds a test's source, as people and editors name it", () => {
  for (const path of [source, `./${source}`, resolve(source), `dist/${module}.test.js`])
    expect(toSourcePath(path)).toBe(source);
  expect(['errors.test.js', 'errors', '-t'].map(toSourcePath)).toEqual(['errors.test.ts', 'errors', '-t']);
});

it("does not take an option's value for a path, which would select the suites on demand too", () => {
  expect(namesPath(['--outputFile', 'result.json', '-t', 'sold out', '--collectCoverageFrom', '*.ts'])).toBe(
    false,
  );
  expect(namesPath(['--runTestsByPath', source])).toBe(true);
});

it("looks for git's changes in the suites of all commands", () => {
  for (const option of ['-o', '--onlyChanged', '--changedSince=main', '--lastCommit', '--watch'])
    expect(selectsSuites([option])).toBe(true);
  expect(selectsSuites(['--watchAll', '--coverage'])).toBe(false);
});

describe("in a copy with an added service, and a failing suite as Nest's generator writes it", () => {
  const cwd = newTempFolder();
  const env = { ...process.env, NODE_OPTIONS: '', TRISTATE_TESTS: '' };
  const jestProgram = 'node_modules/.bin/jest';
  const points = 'examples/points/points.ts';
  const write = (path, text) => {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  };
  const writePoints = (value) => write(points, `export const points = (): number => ${value};\n`);
  const run = (...args) => spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' });

  beforeAll(() => {
    copyRepository(cwd);
    for (const words of [
      'init -q',
      'add .',
      '-c user.name=test -c user.email=test@example.com commit -qm all',
    ])
      execFileSync('git', words.split(' '), { cwd });
    // The link to the packages leads into the original, whose cache the copy must not fill.
    const config = readFileSync(join(cwd, 'jest.config.js'), 'utf8');
    write('jest.config.js', config.replace('node_modules/.cache', 'dist/.cache'));
    writePoints(2);
    write('examples/points/unused.ts', 'export const unused = 1;\n');
    write(
      'examples/points/points.spec.ts',
      `import { points } from './points.js';
      describe('points', () => {
        it('are three', () => expect(jest.fn(points)()).toBe(3));
      });`,
    );
  });

  it.each([
    ['bootstrap/test.mjs', '--onlyChanged'],
    [jestProgram, `--findRelatedTests ${points} --passWithNoTests`],
  ])('%s %s runs the suite', (program, options) => {
    const { status, stderr } = run(program, ...options.split(' '));
    expect({ status, stderr }).toEqual({ status: 1, stderr: expect.stringContaining('1 failed, 1 total') });
    expect(stderr).toContain('examples/points/points.spec.ts:3:');
  });

  it('npm test includes the suite, in examples/ and in services/', () => {
    write('services/points/test/app.e2e-spec.ts', '');
    const { stdout } = run('bootstrap/test.mjs', '--listTests');
    rmSync(join(cwd, 'services/points'), { recursive: true });
    expect(stdout).toContain('examples/points/points.spec.ts\n');
    expect(stdout).toContain('services/points/test/app.e2e-spec.ts\n');
  });

  it('--collectCoverageFrom reports TypeScript files, also a file that no suite loads', () => {
    run(jestProgram, 'points.spec', '--coverage', '--collectCoverageFrom', 'examples/points/*.ts');
    expect(readFileSync(join(cwd, 'coverage/lcov.info'), 'utf8').match(/^(SF|LH):.*/gm)).toEqual([
      ...[`SF:${points}`, 'LH:1'],
      ...['SF:examples/points/unused.ts', 'LH:0'],
    ]);
  });

  it('--watch builds each save, and fails while the build fails', async () => {
    const child = spawn(process.execPath, ['bootstrap/test.mjs', '--watch'], { cwd, env, detached: true });
    let output = '';
    child.stderr.on('data', (text) => (output += text));
    const expectRun = async (text) => {
      await waitUntil(
        'a run',
        300_000,
        () => output.match(/Ran all test suites/)?.[0],
        () => output,
      );
      expect(output).toContain(text);
      output = '';
    };
    try {
      await expectRun('1 failed, 1 total');
      writePoints(3);
      await expectRun('1 passed, 1 total');
      writePoints('(');
      await expectRun(`${points}:1:`);
      writePoints(4);
      await expectRun('Received: 4');
    } finally {
      process.kill(-Number(child.pid));
      await once(child, 'exit');
      writePoints(2);
    }
  }, 1_200_000);

  it('jest.mock, which cannot replace an ES module, fails with the cure', () => {
    write('examples/points/mock.spec.ts', "jest.mock('./points.js'); it('passes', () => {});");
    expect(run(jestProgram, 'mock.spec')).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('overrideProvider'),
    });
  });
});
