// Jest sees the TypeScript sources, and runs their build: tests/support/jest/transform.mjs gives the reason.
import { spawnSync } from 'node:child_process';
import vm from 'node:vm';

import { SOURCE_FOLDERS } from './bootstrap/shared/folders.mjs';
import { projects } from './tests/support/jest/projects.mjs';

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
  // V8 needs no instrumented code, and the source maps lead its counts back to the TypeScript files.
  coverageProvider: 'v8',
  projects: projects.map(({ name, folders, specFolders = [], setUp = 'start.js', tearDown }) => ({
    displayName: name,
    rootDir: import.meta.dirname,
    roots: SOURCE_FOLDERS.map((folder) => `<rootDir>/${folder}`),
    testMatch: [
      ...folders.map((folder) => `<rootDir>/${folder}/**/*.test.ts`),
      ...specFolders.map((folder) => `<rootDir>/${folder}/**/*.{spec,e2e-spec}.ts`),
    ],
    testPathIgnorePatterns: ['/node_modules/', ...onDemand],
    testEnvironment: '<rootDir>/tests/support/jest/environment.mjs',
    extensionsToTreatAsEsm: ['.ts'],
    resolver: '<rootDir>/tests/support/jest/resolver.cjs',
    transform: { '\\.ts$': '<rootDir>/tests/support/jest/transform.mjs' },
    coveragePathIgnorePatterns: [
      '/node_modules/',
      '<rootDir>/(bootstrap|tests|dist|generated)/',
      '-for-test',
    ],
    // Of this checkout alone.
    cacheDirectory: '<rootDir>/node_modules/.cache/jest',
    globalSetup: `<rootDir>/dist/tests/support/run/${setUp}`,
    ...(tearDown && { globalTeardown: `<rootDir>/dist/tests/support/run/${tearDown}` }),
    runner: '<rootDir>/tests/support/jest/lanes-runner.mjs',
  })),
  testSequencer: '<rootDir>/tests/support/jest/sequencer.mjs',
  reporters: ['default', '<rootDir>/dist/tests/support/jest/closing-line.js'],
};
