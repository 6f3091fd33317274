import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { releases as badReleases } from '../../system/bad-releases/catalogue.js';
import { knownBugs } from '../../system/mutations/shop/known-bugs.js';
import { releases } from '../../system/releases/read-surface.js';
import { takeShard } from './main.js';
import { listUnits } from './harnesses.js';

const units = listUnits();
const argumentsOf = (script) =>
  units.filter(({ command }) => command[0].endsWith(`/${script}.mjs`)).map(({ command }) => command.slice(1));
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

it('has units of at most 20 minutes, whose names select no other unit', () => {
  expect(units.filter(({ minutes }) => minutes > 20)).toEqual([]);
  for (const unit of units)
    expect(units.filter(({ name }) => `${name}/`.startsWith(`${unit.name}/`))).toEqual([unit]);
});

it('runs each test script, except the scripts that only select suites', () => {
  const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'));
  const unused = Object.keys(scripts).filter(
    (name) =>
      /^(test|lint|crash)/.test(name) && !units.some(({ command }) => scripts[name] === `node ${command[0]}`),
  );
  expect(unused).toEqual(['test:system', 'test:all', 'test:chart']);
});

it('has each suite that Jest finds exactly once', () => {
  const listSuites = (...args) =>
    node('node_modules/jest/bin/jest.js', '--listTests', ...args)
      .split('\n')
      .filter((line) => line.endsWith('.ts'))
      .map((path) => relative('.', path));
  // A divided suite counts with the unit for its remaining tests.
  const whole = argumentsOf('test').filter(
    ([option, pattern]) => option !== '-t' || pattern.startsWith('^(?!'),
  );
  const suites = whole.map((args) => args.filter((arg) => arg.endsWith('.ts')));
  expect(suites).not.toContainEqual([]);
  expect(sorted([...suites.flat(), ...listSuites('--selectProjects=lint')])).toEqual(sorted(listSuites()));
});

it.each([
  [
    'combinations',
    Array.from({ length: 40 }, (_, index) => `run-${String(index + 1).padStart(2, '0')} with`),
  ],
  ['upgrade', releases.map((commit) => `the release ${commit} is replaced after a stop`)],
  ['crash/evolve', ['kill-primary before the switch starts afresh', 'kill-primary after switch']],
])('has each test of the divided suite %s exactly once', (group, tests) => {
  const parts = units.filter(({ name }) => name.startsWith(`${group}/`));
  const all = [...tests, 'a new test'];
  const selected = parts.map(({ command }) => all.filter((test) => new RegExp(command[2], 'i').test(test)));
  expect(selected).not.toContainEqual([]);
  expect(sorted(selected.flat())).toEqual(sorted(all));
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
  // `--kill` ignores `--list`, and would start a shop. `--histories` has no list of cases.
  const listable = argumentsOf('crash').filter(([first]) => first !== '--kill' && first !== '--histories');
  const calls = [[], ['--transfers'], ...listable];
  const [orders, transfers, ...parts] = listChecks('system/crash', calls).map((lines) => lines.slice(0, -1));
  expect(sorted(parts.flat())).toEqual(sorted([...orders, ...transfers]));
});

it('has each known bug and each bad release exactly once', () => {
  for (const { bug } of knownBugs)
    expect(argumentsOf('test-mutations').filter(([word]) => bug.includes(word))).toHaveLength(1);
  for (const { protocol } of badReleases)
    expect(argumentsOf('test-bad-releases').filter(([name]) => name === protocol)).toHaveLength(1);
});

it.each([1, 3, 8, 12])('divides the units into %i shards of similar duration', (count) => {
  const shards = Array.from({ length: count }, (_, index) => takeShard(units, [index + 1, count]));
  expect(sorted(shards.flat().map(({ name }) => name))).toEqual(sorted(units.map(({ name }) => name)));
  const sums = shards.map((shard) => shard.reduce((sum, { minutes }) => sum + minutes, 0));
  expect(Math.max(...sums) - Math.min(...sums)).toBeLessThan(10);
});

it('publishes a release only after all shards', () => {
  const jobsOf = (name) => parse(readFileSync(`.github/workflows/${name}.yml`, 'utf8')).jobs;
  expect(jobsOf('release')).toMatchObject({
    'test-all': { uses: './.github/workflows/test-all.yml' },
    image: { needs: ['test', 'test-all'] },
    publish: { needs: 'image' },
  });
  const { shard } = jobsOf('test-all').shard.strategy.matrix;
  expect(shard).toEqual(shard.map((_, index) => index + 1));
});
