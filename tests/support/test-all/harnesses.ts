/** The units of `npm run test:all`. All minutes are estimates for two cores. */
import { listSources } from '#bootstrap/shared/folders.mjs';
import { crashActions, provenProtocols } from '../../system/crash/cases.js';
import { knownBugs } from '../../system/mutations/shop/known-bugs.js';
import { releases } from '../../system/releases/read-surface.js';

export interface Unit {
  readonly name: string;
  /** Shards are divided by this estimate and not by stored durations, so that all machines compute the same shards. */
  readonly minutes: number;
  /** The script that Node runs, and its arguments. */
  readonly command: readonly string[];
}

type Row = [name: string, minutes: number, ...patterns: string[]];

const threeRuns = (index: number): string => `^run-0?(${[1, 2, 3].map((run) => 3 * index + run).join('|')}) `;

/**
 * A suite belongs to the first row whose first pattern begins its path, without "tests/" or "tests/system/". Further patterns divide a long
 * suite by the names of its tests: each pattern gets a unit, and a last unit runs the remaining tests.
 */
const suiteRows: Row[] = [
  ['lint', 1.3, 'lint/'],
  ['quick', 5, '(bench|packages|services|tools|npm-test|support/(customer|jest))/'],
  ['releases', 0.5, '(bad-)?releases/'],
  ['chart', 8, 'chart/'],
  ['database', 5, 'database/'],
  ['arm', 4, 'other-machines/on-demand/arm'],
  ['processes', 5, '(support/test-all|examples|processes|other-machines)/'],
  ['simulation/raft-bugs', 15, 'mutations/raft/on-demand/find'],
  ['simulation/other', 10, '(simulation|mutations)/'],
  ['stage-10', 12, 'stage-10/'],
  ['load/tutorials', 15, 'load/on-demand/tutorials'],
  ['load/workshop', 13, 'load/on-demand/workshop'],
  ['load/other', 15, 'load/'],
  ['integration/on-demand', 18, 'integration/.*on-demand/'],
  ['integration/other', 7, 'integration/'],
  [
    'combinations',
    14,
    'crash/on-demand/combinations',
    ...Array.from({ length: 9 }, (_, index) => threeRuns(index)),
  ],
  ['crash/evolve-record', 10, 'crash/on-demand/evolve-record'],
  ['crash/evolve-sequences', 15, 'crash/on-demand/evolve-sequences'],
  ['crash/evolve', 12, 'crash/on-demand/evolve\\.', '^kill-\\w+ before the switch'],
  ['crash/databases', 16, 'crash/on-demand/(separate|lost|stopped)'],
  ['crash/availability', 12, 'crash/on-demand/availability'],
  ['crash/invariant-gauge', 14, 'crash/on-demand/invariant-gauge'],
  ['crash/on-demand', 9, 'crash/on-demand/'],
  ['crash/other', 7, 'crash/'],
  ['upgrade', 8, 'e2e/on-demand/upgrade\\.', ...releases.slice(0, -1)],
  ['e2e/contracts', 14, 'e2e/on-demand/contract'],
  ['e2e/console', 15, 'e2e/on-demand/.*(console|talk)'],
  ['e2e/evolve-history', 18, 'e2e/on-demand/evolve-history'],
  ['e2e/evolve-old-data', 15, 'e2e/on-demand/evolve-(former|deletions)'],
  ['e2e/evolve', 15, 'e2e/on-demand/evolve'],
  ['e2e/disturbances', 15, 'e2e/on-demand/(disturbances|hostile|releases|watch)'],
  ['e2e/own-values', 15, 'e2e/on-demand/(own-values|separate|shipping|tickets|external)'],
  ['e2e/backup', 10, 'e2e/on-demand/backup'],
  ['e2e/on-demand', 15, 'e2e/on-demand/'],
  ['e2e/other', 15, 'e2e/'],
];

function suiteUnits(): Unit[] {
  const suites = listSources().filter((path) => /\.(test|spec|e2e-spec)\.ts$/.test(path));
  const owners = suites.map(
    (path) => suiteRows.find(([, , start]) => new RegExp(`^(tests/(system/)?)?${start}`).test(path))?.[0],
  );
  return suiteRows.flatMap(([name, minutes, , ...parts]) => {
    if (name === 'lint') return unit(name, minutes, 'lint');
    const args = ['--runTestsByPath', ...suites.filter((_, index) => owners[index] === name)];
    if (parts.length === 0) return unit(name, minutes, 'test', ...args);
    return [...parts, `^(?!.*(${parts.join('|')}))`].map((part, index) =>
      unit(`${name}/${index + 1}`, minutes, 'test', '-t', part, ...args),
    );
  });
}

/** This check judges the checks before it, so it ends each unit that uses the default installation. */
const verify = '^all invariants hold';

/** Each unit creates its own cluster. The rollback undoes "one more instance", so these two checks stay together. */
const clusterRows: Row[] = [
  ['load', 18, '^other namespaces', '^Redis demands', '^load: ', verify],
  ['rollouts', 17, '^one more instance', '^a rollback', '^a new version', '^services restart', verify],
  ['crashes', 15, '^an order has one outcome', '^a (stopped|killed) primary', '^all database pods', verify],
  ['stages', 16, '^stages 8 and 4', '^new database passwords', verify, '^only volumes remain'],
  ['calm', 18, '^calm: (?!.*(restart|drain))'],
  ['calm-nodes', 18, '^calm: .*(restart|drain)'],
  ['evolve', 16, '^an order of stage 4', '^a lost failover record'],
  ['layout', 12, '^layout separate: '],
  ['autoscaler', 8.5, '^an autoscaler'],
  ['upgrade', 18, '^orders of the last release'],
  ['deploy-under-orders', 16, '^deploy under orders'],
  ['deploy-stages', 12, '^deploy stages'],
  ['unkind-deploy', 20, '^unkind deploy'],
  ['restore', 14, '^persistence: .*restore'],
  ['backup', 18, '^backup: '],
  ['new-cluster', 12, '^new cluster: '],
  ['storage', 19, '^persistence: data', '^a second sync', '^a PostgreSQL like'],
];
const userRows: Row[] = [
  ['deploy-loop', 14, '^deploy loop'],
  ['tutorial', 20, "^the developer's tutorial"],
];

export function listUnits(): Unit[] {
  const otherActions = crashActions.filter((action) => action !== 'crash').join();
  return [
    ...suiteUnits(),
    unit('package', 12, 'test-package', '--all'),
    unit('containers', 20, 'test-containers', '--all'),
    unit('engines', 8, 'test-engines'),
    ...[...new Set(knownBugs.map(({ bug }) => bug.replace(/:.*/, '')))].map((subject) =>
      unit(`mutations/${subject.toLowerCase().replaceAll(' ', '-')}`, 2, 'test-mutations', `${subject}:`),
    ),
    ...provenProtocols.map((protocol) => unit(`bad-releases/${protocol}`, 12, 'test-bad-releases', protocol)),
    ...provenProtocols.flatMap((protocol) => [
      unit(`campaign/${protocol}/crashes`, 7, 'crash', '--protocol', protocol, '--action', 'crash'),
      unit(`campaign/${protocol}/other`, 7, 'crash', '--protocol', protocol, '--action', otherActions),
      unit(`campaign/${protocol}/transfers`, 7, 'crash', '--protocol', protocol, '--transfers'),
    ]),
    unit('campaign/kills', 10, 'crash', '--kill'),
    ...[1, 6, 11].map((seed) =>
      unit(`histories/${seed}`, 20, 'crash', '--histories', '--minutes', '19', '--seed', `${seed}`),
    ),
    ...[...clusterRows, ...userRows].map(([name, minutes, ...checks]) =>
      unit(`cluster/${name}`, minutes, 'test-cluster', ...checks),
    ),
    ...userRows.map(([name, minutes, ...checks]) =>
      unit(`minikube/${name}`, minutes, 'test-cluster', '--minikube', ...checks),
    ),
  ];
}

function unit(name: string, minutes: number, script: string, ...args: string[]): Unit {
  const folder = script === 'test' ? 'bootstrap' : 'bootstrap/scripts';
  return { name, minutes, command: [`${folder}/${script}.mjs`, ...args] };
}
