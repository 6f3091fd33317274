/** The harnesses of `npm run test:search`: all tests that the gate omits. */
import { withImports } from '#bootstrap/build/imports.mjs';
import { listSources } from '#bootstrap/shared/folders.mjs';
import { releases as badReleases } from '../../system/bad-releases/catalogue.js';
import { crashActions, provenProtocols } from '../../system/crash/cases.js';
import { knownBugs } from '../../system/mutations/shop/known-bugs.js';
import { cases as comparisons } from '../../system/processes/on-demand/own-server-cases.js';
import { releases } from '../../system/releases/read-surface.js';
import { guideSuite, tutorialSuite, upgradeSuite, upgradeTestsOfGate } from './gate.js';
import { newUnit, type Unit } from './unit.js';

export interface Harness extends Unit {
  /** The files and folders whose change makes a run more urgent, as beginnings of paths. */
  readonly code: readonly string[];
  /** Returns the further arguments and variables for a seed. Without it, each run tests the same cases. */
  readonly withSeed?: (seed: number) => { readonly args?: string[]; readonly env?: Unit['env'] };
  /** For a fixed list of which each seed runs one share: the further arguments of each share. */
  readonly shares?: readonly string[][];
}

const shopCode = ['packages/', 'services/', 'proto/', 'tools/launcher/'];
const commitCode = ['packages/protocols/', 'packages/transactions/', 'services/', 'tests/system/simulation/'];
const crashCode = [...shopCode, 'tests/system/crash/', 'tests/support/customer/'];
const imageCode = ['Dockerfile', 'deploy/', 'charts/', 'tools/backup/', 'services/database-failover/'];
const clusterCode = [...imageCode, 'tools/deploy/', 'tests/all/cluster/'];

const combinationSuite = 'tests/system/crash/on-demand/combinations.test.ts';
const sequenceSuite = 'tests/system/crash/on-demand/evolve-sequences.test.ts';
const comparisonSuite = 'tests/system/processes/on-demand/own-servers-verdicts.test.ts';
const failoverSuite = 'tests/system/simulation/failover.test.ts';

/** A covering set has about 30 runs, and takes two hours. So a seed plays only three of its first 24 runs. */
const runsOfSeed = (seed: number): string =>
  `^run-0?(${[1, 2, 3].map((run) => 3 * (seed % 8) + run).join('|')}) `;

const seedOption: Harness['withSeed'] = (seed) => ({ args: ['--seed', `${seed}`] });

/** For a long list of similar cases. The minutes of `unit` are the minutes of one share. */
function inShares(unit: Unit, code: readonly string[], shares: readonly string[][]): Harness {
  return { ...unit, code, shares, withSeed: (seed) => ({ args: shares[seed % shares.length] }) };
}

/** Deals the names like cards, so that neighbours in a list, which are often alike, go to different shares. */
const deal = (names: readonly string[], count: number): string[][] =>
  Array.from({ length: count }, (_, share) => names.filter((_name, index) => index % count === share));

const seededHarnesses: Harness[] = [
  {
    ...newUnit('simulation/orders', 0.5, 'simulate', '--schedules', '6000'),
    code: commitCode,
    withSeed: seedOption,
  },
  {
    ...newUnit('simulation/transfers', 0.5, 'simulate', '--transfers', '--schedules', '6000'),
    code: commitCode,
    withSeed: seedOption,
  },
  {
    // The tests that must detect a planted bug are left out, because a few seeds need not reach that bug.
    ...newUnit(
      'simulation/failover',
      0.5,
      'test',
      '-t',
      '^(?!.* detects the )',
      '--runTestsByPath',
      failoverSuite,
    ),
    code: ['packages/protocols/failover/', 'tests/system/simulation/failover'],
    withSeed: (seed) => ({ env: { TRISTATE_FIRST_SEED: `${seed}`, TRISTATE_SEEDS: '40' } }),
  },
  {
    ...newUnit('histories', 10, 'crash', '--histories', '--minutes', '9'),
    code: crashCode,
    withSeed: seedOption,
  },
  {
    ...newUnit('combinations', 10, 'test', '--runTestsByPath', combinationSuite),
    code: crashCode,
    withSeed: (seed) => ({ args: ['-t', runsOfSeed(seed)], env: { TRISTATE_COMBINATION_SEED: `${seed}` } }),
  },
  {
    ...newUnit('evolve-sequences', 5, 'test', '--runTestsByPath', sequenceSuite),
    code: crashCode,
    withSeed: (seed) => ({ env: { TRISTATE_SEQUENCE_SEED: `${seed}` } }),
  },
];

type Row = [name: string, minutes: number, ...patterns: string[]];

/**
 * A suite belongs to the first row whose pattern begins its path, without "tests/" or "tests/system/". The rows take only
 * the suites on demand, and the suites of which the gate runs a sample.
 */
const suiteRows: Row[] = [
  ['tools', 2, '(bench|packages|services|tools|examples|npm-test|support)/'],
  ['chart', 1, 'chart/'],
  ['database', 1, 'database/'],
  ['processes', 1, '(processes|other-machines)/'],
  ['planted-bugs', 1, '(simulation|mutations)/'],
  ['soak', 15, 'stage-10/on-demand/soak'],
  ['stage-10', 11, 'stage-10/'],
  ['load/workshop', 13, 'load/on-demand/workshop'],
  ['load/other', 15, 'load/'],
  ['integration/on-demand', 6, 'integration/.*on-demand/'],
  ['integration/unsampled', 3, 'integration/'],
  ['crash/evolve-record', 8, 'crash/on-demand/evolve-record'],
  ['crash/evolve', 14, 'crash/on-demand/evolve\\.'],
  ['crash/databases', 11, 'crash/on-demand/(separate|lost|stopped)'],
  ['crash/availability', 6, 'crash/on-demand/availability'],
  ['crash/invariant-gauge', 14, 'crash/on-demand/invariant-gauge'],
  ['crash/kills', 3, 'crash/on-demand/kills'],
  ['crash/on-demand', 9, 'crash/on-demand/'],
  ['crash/unsampled', 4, 'crash/'],
  ['e2e/contracts', 7, 'e2e/on-demand/contract'],
  ['e2e/console', 11, 'e2e/on-demand/.*(console|talk)'],
  ['e2e/evolve-history', 14, 'e2e/on-demand/evolve-history'],
  ['e2e/evolve-old-data', 9, 'e2e/on-demand/evolve-(former|deletions)'],
  ['e2e/evolve', 10, 'e2e/on-demand/evolve'],
  ['e2e/disturbances', 15, 'e2e/on-demand/(disturbances|hostile|releases|watch)'],
  ['e2e/own-values', 6, 'e2e/on-demand/(own-values|separate|shipping|tickets|external)'],
  ['e2e/backup', 12, 'e2e/on-demand/backup'],
  ['e2e/on-demand', 15, 'e2e/on-demand/'],
  ['e2e/unsampled', 15, 'e2e/'],
];

/** True if a suite runs more cases here than in the gate. */
function isSampled(suite: string): boolean {
  return withImports([`dist/${suite.replace(/ts$/, 'js')}`]).includes('dist/tests/support/run/runs-all.js');
}

function suiteHarnesses(): Harness[] {
  const placed = [guideSuite, tutorialSuite, upgradeSuite, combinationSuite, sequenceSuite, comparisonSuite];
  const suites = listSources()
    .filter((path) => /\.(test|spec|e2e-spec)\.ts$/.test(path) && !placed.includes(path))
    .filter((path) => path.includes('/on-demand/') || isSampled(path));
  const findRow = (path: string): Row | undefined =>
    suiteRows.find(([, , start]) => new RegExp(`^(tests/(system/)?)?${start}`).test(path));
  return suiteRows.map((row) => {
    const [name, minutes] = row;
    const own = suites.filter((path) => findRow(path) === row);
    // A suite's tools stand in its folder, or above its folder `on-demand`.
    const folders = own.map((path) => path.replace(/(on-demand\/)?[^/]+$/, ''));
    const code = [...shopCode, ...(name === 'chart' ? ['charts/'] : ['tools/']), ...folders];
    return { ...newUnit(name, minutes, 'test', '--runTestsByPath', ...own), code };
  });
}

/** The checks of a row share one cluster. One row for all checks would not fit into most budgets. */
const sharedClusterRows: Row[] = [
  [
    'installed',
    51,
    '^(other namespaces|Redis demands|load: |one more instance|a rollback|a new version)',
    '^(a stopped primary|services restart|all database pods|stages 8 and 4|new database passwords)',
    '^(all invariants hold|only volumes remain)',
  ],
  ['calm', 31, '^calm: '],
  [
    'topologies',
    27,
    '^an order of stage 4',
    '^a lost failover record',
    '^layout separate: ',
    '^an autoscaler',
  ],
  [
    'data',
    37,
    '^(orders of the last release|persistence: (data|an emptied single)|backup: )',
    '^(a second sync|a PostgreSQL like)',
  ],
];
/** Each of these checks creates its cluster as a user does. */
const ownClusterRows: Row[] = [
  ['deploy-under-orders', 10, '^deploy under orders'],
  ['deploy-stages', 7, '^deploy stages'],
  ['unkind-deploy', 20, '^unkind deploy'],
  ['deploy-loop', 9, '^deploy loop'],
];

function clusterUnits(): Unit[] {
  return [
    ...[...sharedClusterRows, ...ownClusterRows].map(([name, minutes, ...checks]) =>
      newUnit(`cluster/${name}`, minutes, 'test-cluster', ...checks),
    ),
    newUnit('minikube/tutorial', 20, 'test-cluster', '--minikube', "^the developer's tutorial"),
  ];
}

function campaignHarnesses(): Harness[] {
  const otherActions = crashActions.filter((action) => action !== 'crash').join();
  const protocols = provenProtocols.map((protocol) => ['--protocol', protocol]);
  return [
    newUnit('campaign/crashes', 5, 'crash', '--action', 'crash'),
    newUnit('campaign/other', 7, 'crash', '--action', otherActions),
    newUnit('campaign/transfers', 9, 'crash', '--transfers'),
  ].map((unit) => inShares(unit, crashCode, protocols));
}

/** The gate opens the data of every release after a kill. Each share adds one release after a stop, and all further tests. */
function olderReleasesHarness(): Harness {
  const shares = releases
    .slice(0, -1)
    .map((commit) => ['-t', `^(?!.*(${upgradeTestsOfGate}))(?!the release (?!${commit} ))`]);
  const unit = newUnit('older-releases', 6, 'test', '--runTestsByPath', upgradeSuite);
  return inShares(unit, [...shopCode, upgradeSuite], shares);
}

function comparisonsHarness(): Harness {
  const shares = deal(Object.keys(comparisons), 3).map((names) => [
    '-t',
    `^(${names.map((name) => RegExp.escape(name)).join('|')})$`,
  ]);
  const unit = newUnit('comparisons', 9, 'test', '--runTestsByPath', comparisonSuite);
  return inShares(unit, [...shopCode, 'tools/', 'tests/system/processes/'], shares);
}

function badReleasesHarness(): Harness {
  const names = badReleases.map(({ name }) => name);
  const code = ['services/', 'tools/experiments/', 'tests/system/bad-releases/'];
  return inShares(newUnit('bad-releases', 12, 'test-bad-releases'), code, deal(names, 4));
}

function mutationHarnesses(): Harness[] {
  return Array.from(
    Map.groupBy(knownBugs, ({ bug }) => bug.replace(/:.*/, '')),
    ([subject, bugs]) => {
      const name = `mutations/${subject.toLowerCase().replaceAll(' ', '-')}`;
      const code = bugs.flatMap(({ file, suite }) => [file, suite]);
      if (subject !== 'answers') return { ...newUnit(name, 1, 'test-mutations', `${subject}:`), code };
      const shares = bugs.map(({ bug }) => [bug]);
      return inShares(newUnit(name, 3, 'test-mutations'), code, shares);
    },
  );
}

const watching = (code: readonly string[], ...units: Unit[]): Harness[] =>
  units.map((unit) => ({ ...unit, code }));

/** Harnesses that have never run start in this order. */
export function listHarnesses(): Harness[] {
  return [
    ...seededHarnesses,
    ...campaignHarnesses(),
    olderReleasesHarness(),
    ...watching(clusterCode, ...clusterUnits()),
    ...watching(
      [...imageCode, 'docker-compose.yml', 'tests/all/containers/'],
      newUnit('containers', 20, 'test-containers', '--all'),
    ),
    ...watching(
      [...shopCode, 'deploy/engines/', 'tests/all/engines/'],
      newUnit('engines', 8, 'test-engines'),
    ),
    ...watching(
      ['package.json', 'bootstrap/', 'tests/all/package/'],
      newUnit('installations', 5, 'test-package', '--all'),
    ),
    ...suiteHarnesses(),
    comparisonsHarness(),
    badReleasesHarness(),
    ...mutationHarnesses(),
  ];
}
