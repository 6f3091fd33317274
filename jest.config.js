// Jest runs the compiled files in dist/: what is tested is what ships, and no transformer stands between.
// Needs NODE_OPTIONS=--experimental-vm-modules, which `npm test` sets.

const tests = '<rootDir>/dist/tests';

/** Suites that use the PostgreSQL of the run, or none, and measure no time: two run at once. */
const databaseSuites = [`${tests}/database/`];

/** Suites that start shops or servers. */
const processSuites = ['e2e', 'crash', 'integration', 'load'].map((folder) => `${tests}/${folder}/`);

/** Suites that take minutes and find little that others miss. `npm run test:all` runs them, and so does a path. */
const onDemand = process.env.TRISTATE_TESTS === 'all' ? [] : ['/on-demand/'];

/** @type {import('jest').Config} */
const shared = {
  rootDir: import.meta.dirname,
  roots: ['<rootDir>/dist'],
  testEnvironment: '<rootDir>/tests/jest/environment.mjs',
  transform: {},
  globalSetup: `${tests}/run/start.js`,
  runner: '<rootDir>/tests/jest/lanes-runner.mjs',
  // A running shop's state is no place to look for modules.
  modulePathIgnorePatterns: ['<rootDir>/.tristate'],
};

/** @type {import('jest').Config} */
export default {
  rootDir: import.meta.dirname,
  maxWorkers: 2,
  // The file watcher of another tool must not decide whether tests run.
  watchman: false,
  // A test ends by its conditions. This limit is for one that hangs, also on a busy machine.
  testTimeout: 60_000,
  // Of this checkout alone.
  cacheDirectory: '<rootDir>/node_modules/.cache/jest',
  projects: [
    {
      ...shared,
      displayName: 'unit',
      testMatch: ['<rootDir>/dist/**/*.test.js'],
      testPathIgnorePatterns: ['/node_modules/', ...onDemand, ...processSuites, ...databaseSuites],
      setupFiles: ['<rootDir>/tests/jest/low-priority.mjs'],
    },
    {
      ...shared,
      displayName: 'database',
      runner: 'jest-runner',
      testMatch: [`${tests}/database/**/*.test.js`],
      globalSetup: `${tests}/run/start-postgres.js`,
      globalTeardown: `${tests}/run/stop-postgres.js`,
    },
    {
      ...shared,
      displayName: 'processes',
      testMatch: processSuites.map((folder) => `${folder}**/*.test.js`),
      testPathIgnorePatterns: ['/node_modules/', ...onDemand, ...databaseSuites],
    },
  ],
  testSequencer: '<rootDir>/tests/jest/simulations-first.mjs',
  reporters: ['default', '<rootDir>/dist/tests/jest/closing-line.js'],
};
