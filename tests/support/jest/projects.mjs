/**
 * A suite's folder decides how it runs: by which npm `script`, in which `lane` of lanes-runner.mjs, and after which
 * `setUp` of tests/support/run/. `specFolders` has the suites with the names of Nest's generator, such as `*.spec.ts`.
 */
export const projects = [
  {
    name: 'units',
    script: 'test',
    lane: 'pair',
    folders: [
      'packages',
      'services',
      'tools',
      'bench',
      'tests/support/customer',
      'tests/support/jest',
      'tests/npm-test/scenarios',
    ],
    specFolders: ['packages', 'services', 'tools', 'bench', 'examples', 'tests'],
  },
  {
    name: 'engine',
    script: 'test',
    lane: 'pair',
    folders: ['tests/npm-test/engine'],
    setUp: 'start-postgres.js',
    tearDown: 'stop-postgres.js',
  },
  { name: 'smoke', script: 'test', lane: 'last', folders: ['tests/npm-test/smoke'] },
  {
    name: 'database',
    script: 'test:system',
    lane: 'pair',
    folders: ['tests/system/database'],
    setUp: 'start-postgres.js',
    tearDown: 'stop-postgres.js',
  },
  {
    name: 'processes',
    script: 'test:system',
    lane: 'servers',
    folders: ['tests/system/processes', 'examples'],
  },
  {
    name: 'shops',
    script: 'test:system',
    lane: 'shops',
    folders: ['tests/system/e2e'],
    setUp: 'install-browser.js',
  },
  { name: 'samples', script: 'test:system', lane: 'shops', folders: ['tests/system/samples'] },
  {
    name: 'servers',
    script: 'test:system',
    lane: 'servers',
    folders: ['tests/system/crash', 'tests/system/integration', 'tests/system/other-machines'],
  },
  {
    name: 'chart',
    script: 'test:system',
    lane: 'background',
    folders: ['tests/system/chart'],
    setUp: 'install-helm.js',
  },
  {
    name: 'checks',
    script: 'test:system',
    lane: 'background',
    folders: [
      'tests/system/simulation',
      'tests/system/mutations',
      'tests/system/releases',
      'tests/system/bad-releases',
      'tests/support/test-all',
    ],
  },
  { name: 'load', script: 'test:system', lane: 'last', folders: ['tests/system/load'] },
  // These suites run last, beside no other shop. They send twelve 2PC orders for one product at once, and on
  // a busy CPU some of these orders would miss the coordinator's vote timeout.
  {
    name: 'stage-10',
    script: 'test:system',
    lane: 'last',
    folders: ['tests/system/stage-10'],
    setUp: 'install-browser.js',
  },
  { name: 'lint', script: 'lint', lane: 'pair', folders: ['tests/lint/tidy', 'tests/lint/docs'] },
];

/** The suites that run in another lane than their folder's, as beginnings of paths within tests/system/. */
export const movedSuites = {
  // These mostly wait for timers.
  waiting: [
    'database/migration-lock.',
    'integration/container-backup.',
    'integration/counted-lease.',
    'load/front-door-',
    'processes/hedges.',
    'processes/pod-tunnel.',
  ],
  // This needs only CPU time.
  background: ['processes/jest-habits.'],
  // With these, the lanes `shops` and `servers` end at about the same time.
  servers: ['e2e/launcher.', 'e2e/stage-change.', 'e2e/topology-picture.'],
};
