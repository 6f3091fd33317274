/** The units of `npm run test:all`, which every release must pass. A test keeps the sum of their minutes within two hours. */
import { lastRelease, releases } from '../../system/releases/read-surface.js';
import { newUnit, type Unit } from './unit.js';

export const upgradeSuite = 'tests/system/e2e/on-demand/upgrade.test.ts';
export const tutorialSuite = 'tests/system/load/on-demand/tutorials.test.ts';
export const guideSuite = 'tests/system/load/on-demand/guide.test.ts';

/** A killed shop leaves unfinished transactions, so its data has more kinds of records than the data of a stopped shop. */
const olderFormats = `^the release (${releases.slice(0, -1).join('|')}) is replaced after kill`;
/** Matches the names of the tests that the gate takes from `upgradeSuite`. The search runs the other tests. */
export const upgradeTestsOfGate = `${lastRelease}|${olderFormats}`;

/** The quick units come first, so that most faults show early. */
export const gate: readonly Unit[] = [
  newUnit('ci/lint', 1, 'lint'),
  newUnit('ci/quick', 2, 'test'),
  // These suites skip the tests that belong to the search, or that need a newer nginx.
  { ...newUnit('ci/system', 27, 'test-system'), allowsSkips: true },
  newUnit('package', 4, 'test-package'),
  newUnit('upgrade/last-release', 3, 'test', '-t', lastRelease, '--runTestsByPath', upgradeSuite),
  newUnit('upgrade/older-formats', 8, 'test', '-t', olderFormats, '--runTestsByPath', upgradeSuite),
  newUnit('tutorials/machine', 13, 'test', '--runTestsByPath', tutorialSuite),
  newUnit('guide', 10, 'test', '--runTestsByPath', guideSuite),
  newUnit('compose', 7, 'test-containers'),
  // The tutorial's first command creates a cluster, and its last command deletes it, so it cannot share one.
  newUnit('tutorials/kind', 15, 'test-cluster', "^the developer's tutorial"),
  newUnit('restore-on-kind', 4, 'test-cluster', '^persistence: emptied servers'),
];
