import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { releases as badReleases } from '../../system/bad-releases/catalogue.js';
import { knownBugs } from '../../system/mutations/shop/known-bugs.js';
import { cases as comparisons } from '../../system/processes/on-demand/own-server-cases.js';
import { lastRelease, releases } from '../../system/releases/read-surface.js';
import { gate, upgradeSuite } from './gate.js';
import { listHarnesses } from './harnesses.js';

const harnesses = listHarnesses();
const units = [...gate, ...harnesses];
/** The units, with one entry for each share of a harness. */
const runs = [
  ...gate,
  ...harnesses.flatMap(
    (one) =>
      one.shares?.map((_, seed) => ({ ...one, command: [...one.command, ...one.withSeed(seed).args] })) ??
      one,
  ),
];
const argumentsOf = (script, all = runs) =>
  all.filter(({ command }) => command[0].endsWith(`/${script}.mjs`)).map(({ command }) => command.slice(1));
const runsOfTest = (suite: string, test: string) =>
  runs
    .filter(
      ({ command }) =>
        command.includes(suite) && new RegExp(command[command.indexOf('-t') + 1], 'i').test(test),
    )
    .map(({ name }) => name);
const sorted = (names: string[]) => names.toSorted();
const node = (...args) =>
  execFileSync(process.execPath, args, {
    encoding: 'utf8',
    env: { ...process.env, TRISTATE_TESTS: 'all' },
  }).trim();

/** Asks the command itself which checks each list of arguments selects. */
function listChecks(folder, calls) {
  const program = `const { main } = await import('./dist/tests/${folder}/main.js');
    for (const args of ${JSON.stringify(calls)}) { await main(['--list', ...args]); console.log(); }`;
  return node('--input-type=module', '--eval', program)
    .split('\n\n')
    .map((text) => text.split('\n'));
}

it('has a gate of at most two hours', () => {
  expect(gate.reduce((sum, { minutes }) => sum + minutes, 0)).toBeLessThanOrEqual(120);
});

it('has units of at most an hour, whose names select no other unit', () => {
  expect(units.filter(({ minutes }) => minutes > 60)).toEqual([]);
  for (const unit of units)
    expect(units.filter(({ name }) => `${name}/`.startsWith(`${unit.name}/`))).toEqual([unit]);
});

it('watches only code that exists', () => {
  const files = execFileSync('git', ['ls-files'], { encoding: 'utf8' }).split('\n');
  const starts = new Set(harnesses.flatMap(({ code }) => code));
  expect([...starts].filter((start) => !files.some((file) => file.startsWith(start)))).toEqual([]);
});

it('runs each test script, except the script that only selects the suites of the chart', () => {
  const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'));
  const unused = Object.keys(scripts).filter(
    (name) =>
      /^(test|lint|crash|simulate)/.test(name) &&
      !units.some(({ command }) => scripts[name] === `node ${command[0]}`),
  );
  expect(unused).toEqual(['test:all', 'test:search', 'test:chart']);
});

it('has each suite on demand exactly once, and each suite that takes a sample', () => {
  const all = node('node_modules/jest/bin/jest.js', '--listTests')
    .split('\n')
    .filter((line) => line.endsWith('.ts'))
    .map((path) => relative('.', path));
  const lists = argumentsOf('test', units).filter((args) => args.includes('--runTestsByPath'));
  const suites = lists.map((args) => args.filter((arg) => arg.endsWith('.ts')));
  expect(suites).not.toContainEqual([]);
  const onDemand = (paths: string[]) =>
    sorted(paths.filter((path) => path.includes('/on-demand/') && path !== upgradeSuite));
  expect(onDemand(suites.flat())).toEqual(onDemand(all));
  const sampled = all.filter((path) => /^import .*runs-all\.js/m.test(readFileSync(path, 'utf8')));
  // The sample of crash/shop is in a module that the suite imports.
  expect(suites.flat()).toEqual(expect.arrayContaining([...sampled, 'tests/system/crash/shop.test.ts']));
});

it('has each test of an upgrade exactly once, and the data of each release in the gate', () => {
  const ownersOf = (test: string) => runsOfTest(upgradeSuite, test);
  const source = readFileSync(upgradeSuite, 'utf8');
  const [afterStop, afterKill] = source.match(/(?<=it\(')is replaced after [^']+/g);
  for (const commit of releases.slice(0, -1)) {
    expect(ownersOf(`the release ${commit} ${afterKill}`)).toEqual(['upgrade/older-formats']);
    expect(ownersOf(`the release ${commit} ${afterStop}`)).toEqual(['older-releases']);
  }
  for (const test of [`the release ${lastRelease} ${afterKill}`, `a rolling upgrade from ${lastRelease}`])
    expect(ownersOf(test)).toEqual(['upgrade/last-release']);
  expect(ownersOf('a new test')).toEqual(releases.slice(0, -1).map(() => 'older-releases'));
});

it('has each comparison in exactly one share', () => {
  for (const name of Object.keys(comparisons))
    expect(runsOfTest('tests/system/processes/on-demand/own-servers-verdicts.test.ts', name)).toEqual([
      'comparisons',
    ]);
});

it('has each check on kind exactly once, between the installation and the invariants if it needs them', () => {
  const [all, ...parts] = listChecks('all/cluster', [
    [],
    ...argumentsOf('test-cluster').filter((args) => args[0] !== '--minikube'),
  ]);
  const frame = [all[0], 'all invariants hold'];
  const inner = (checks) => sorted(checks.filter((name) => !frame.includes(name)));
  expect(inner(parts.flat())).toEqual(inner(all));
  for (const checks of parts) expect(checks.includes(frame[1])).toBe(checks.includes(frame[0]));
  expect(parts.map(String)).toContainEqual(
    expect.stringMatching(/one more instance[^,]*,a rollback removes/),
  );
});

it('has each check on minikube exactly once', () => {
  const [all, ...parts] = listChecks('all/cluster', [
    ['--minikube', '.'],
    ...argumentsOf('test-cluster').filter((args) => args[0] === '--minikube'),
  ]);
  expect(parts.flat()).toEqual(all);
});

it('has each case of the crash campaign exactly once', () => {
  // `--histories` has no list of cases.
  const listable = argumentsOf('crash').filter(([first]) => first !== '--histories');
  const calls = [[], ['--transfers'], ...listable];
  const [orders, transfers, ...parts] = listChecks('system/crash', calls).map((lines) => lines.slice(0, -1));
  expect(sorted(parts.flat())).toEqual(sorted([...orders, ...transfers]));
});

it('has each known bug and each bad release exactly once', () => {
  for (const { bug } of knownBugs)
    expect(argumentsOf('test-mutations').filter(([word]) => bug.includes(word))).toHaveLength(1);
  expect(sorted(argumentsOf('test-bad-releases').flat())).toEqual(
    sorted(badReleases.map(({ name }) => name)),
  );
});

it('publishes a release only after the gate', () => {
  expect(parse(readFileSync('.github/workflows/release.yml', 'utf8')).jobs).toMatchObject({
    gate: { uses: './.github/workflows/test-all.yml', with: { command: 'test:all' } },
    image: { needs: 'gate' },
    publish: { needs: ['gate', 'image'] },
  });
});
