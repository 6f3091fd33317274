// Jest runs the compiled files in dist/: what is tested is what ships, and no transformer stands between.
import { spawnSync } from 'node:child_process';
import vm from 'node:vm';

import { projects } from './tests/jest/projects.mjs';

// `npx jest` and editors start Jest without a build and without --experimental-vm-modules. `npm test` provides both.
if (vm.SourceTextModule === undefined && /\bjest(\.js)?$/.test(process.argv[1])) {
  const args = [`${import.meta.dirname}/bootstrap/test.mjs`, ...process.argv.slice(2)];
  process.exit(spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1);
}

/** Suites that take minutes and find little that others miss. `npm run test:all` runs them, and so does a path. */
const onDemand = process.env.TRISTATE_TESTS === 'all' ? [] : ['/on-demand/'];

/** @type {import('jest').Config} */
export default {
  rootDir: import.meta.dirname,
  maxWorkers: 2,
  // The file watcher of another tool must not decide whether tests run.
  watchman: false,
  // A test ends by its conditions. This limit is for one that hangs, also on a busy machine.
  testTimeout: 120_000,
  // A worker with a large heap needs more than Jest's half second to exit.
  workerGracefulExitTimeout: 5_000,
  // V8 needs no transformer, and the source maps lead its counts back to the TypeScript files.
  coverageProvider: 'v8',
  projects: projects.map(({ name, folders, setUp = 'start.js', tearDown }) => ({
    displayName: name,
    rootDir: import.meta.dirname,
    roots: ['<rootDir>/dist'],
    testMatch: folders.map((folder) => `<rootDir>/dist/${folder}/**/*.test.js`),
    testPathIgnorePatterns: ['/node_modules/', '<rootDir>/dist/image/', ...onDemand],
    testEnvironment: '<rootDir>/tests/jest/environment.mjs',
    transform: {},
    coveragePathIgnorePatterns: [
      '/node_modules/',
      '<rootDir>/(bootstrap|tests|dist/tests|dist/generated)/',
      '-for-test',
    ],
    // Of this checkout alone.
    cacheDirectory: '<rootDir>/node_modules/.cache/jest',
    globalSetup: `<rootDir>/dist/tests/run/${setUp}`,
    ...(tearDown && { globalTeardown: `<rootDir>/dist/tests/run/${tearDown}` }),
    runner: '<rootDir>/tests/jest/lanes-runner.mjs',
    // A running shop's state is no place to look for modules.
    modulePathIgnorePatterns: ['<rootDir>/.tristate'],
  })),
  testSequencer: '<rootDir>/tests/jest/sequencer.mjs',
  reporters: ['default', '<rootDir>/dist/tests/jest/closing-line.js'],
};
