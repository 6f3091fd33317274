import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from '@jest/globals';
import { findProcess } from '#launcher/system/process-table.js';
import { renderTotals } from '../../system/crash/histories/command.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { CheckoutForTest } from './checkout-for-test.js';
import { resultsFile } from './results.js';
import { judgeOutput } from './run-unit.js';

const passes = `console.log('1 passed, 0 failed');`;
const fails = `console.log('the cause'); process.exit(3);`;
/** Waits in a grandchild of the runner, as Jest does. */
const waits = `child_process.execSync('echo $$ >new.tmp; mv new.tmp pid.tmp; until [ -e go.tmp ]; do sleep 0.1; done'); ${passes}`;

let checkout: CheckoutForTest;
const read = (file) => readFileSync(join(checkout.folder, file), 'utf8');
const until = (condition) => waitUntil(String(condition), 100_000, () => condition() || undefined);
const untilWaiting = () => until(() => existsSync(join(checkout.folder, 'pid.tmp')));

function start(scripts, ...args) {
  const units = Object.entries(scripts).map(([name, script]) => ({
    name,
    minutes: 1,
    command: ['--eval', script],
  }));
  return checkout.start('main', JSON.stringify(units), args);
}
const run = (scripts, ...args) => start(scripts, ...args).ended;
const result = (code, ran, pattern) => ({ code, ran, text: expect.stringMatching(pattern) });

beforeEach(() => {
  checkout = new CheckoutForTest();
});

it('continues after a failure, and still names the failure after a pass', async () => {
  expect(await run({ a: fails, b: passes })).toEqual(
    result(1, ['a', 'b'], /the cause.*Failed:\n +a .*exit code 3/s),
  );
  const fixed = { a: passes, b: passes, c: passes };
  expect(await run(fixed, '--resume', 'a', 'b')).toEqual(
    result(1, ['a'], /also failed on this commit:\n +a /),
  );
  checkout.commit();
  expect(await run(fixed, 'a')).toEqual(result(0, ['a'], `Earlier failures:\n  a  ${checkout.firstCommit}`));
  expect(await run(fixed, '--summary')).toEqual(
    result(1, [], `another commit:\n  b  ${checkout.firstCommit}.*\n\nNever ran:\n  c`),
  );
});

it.each([
  ['SIGINT', 130],
  ['SIGKILL', null],
])('ends the processes of a unit after %s, and resumes there', async (signal, code) => {
  const scripts = { a: passes, b: waits, c: passes };
  const { child, ended } = start(scripts);
  await untilWaiting();
  child.kill(signal);
  expect(await ended).toMatchObject({ code, ran: ['a', 'b'] });
  await until(() => findProcess(Number(read('pid.tmp'))) === undefined);
  checkout.write('go.tmp');
  expect(await run(scripts, '--resume')).toEqual(result(0, ['b', 'c'], '3 of 3 units passed'));
});

it.each(['tracked', 'untracked'])(
  'counts a pass only for the same content of a changed %s file',
  async (file) => {
    checkout.write('tracked');
    checkout.commit();
    checkout.write(file, 'first');
    expect(await run({ a: passes })).toEqual(result(0, ['a'], 'uncommitted changes'));
    checkout.write(file, 'second');
    expect(await run({ a: passes }, '--summary')).toEqual(result(1, [], 'only on another commit'));
  },
);

it('does not count a pass during which the code has changed', async () => {
  expect(await run({ a: `fs.writeFileSync('source', ''); ${passes}` })).toEqual(
    result(1, ['a'], `${checkout.firstCommit}\\.\\.${checkout.firstCommit}\\+`),
  );
});

it('reports damaged lines, and repeats only the unit whose result is lost', async () => {
  const scripts = { a: passes, b: passes };
  await run(scripts);
  checkout.write(resultsFile, `null${read(resultsFile).slice(0, -9)}`);
  expect(await run(scripts, '--resume')).toEqual(result(0, ['b'], /Damaged.*\n.*jsonl:1\n.*jsonl:8\n/));
});

it('selects a group, and refuses a second run in the same checkout', async () => {
  const scripts = { 'group/a': waits, 'group/b': passes, groups: fails };
  const first = start(scripts, 'group');
  await untilWaiting();
  const second = await run(scripts, 'groups');
  checkout.write('go.tmp');
  expect(second).toEqual(result(1, [], 'already runs in this checkout'));
  expect(await first.ended).toEqual(result(0, ['group/a', 'group/b'], '2 of 2 units passed'));
});

it('lists a measured time only for a unit that has passed', async () => {
  await run({ a: passes, b: fails });
  expect(await run({ a: passes, b: fails }, '--list')).toEqual(
    result(0, [], /^a +[\d.]+ min +measured\nb +1.0 min +estimated\n/),
  );
});

it('runs nothing if npm has taken an option for itself', async () => {
  const units = JSON.stringify([{ name: 'a', minutes: 1, command: ['--eval', passes] }]);
  const { ended } = checkout.start('main', units, [], { ...process.env, npm_config_list: 'true' });
  expect(await ended).toEqual(result(2, [], 'npm has taken --list'));
});

it('names the file that sets a result aside, and the unit that a short name may mean', async () => {
  await run({ 'ci/a': passes });
  checkout.write('notes.txt');
  expect(await run({ 'ci/a': passes }, '--summary')).toEqual(result(1, [], 'another commit:\n  notes.txt'));
  expect(await run({ 'ci/a': passes }, 'a')).toEqual(result(2, [], 'did you mean ci/a'));
});

it.each(['a typo', '--summary --resume'])('rejects %s', async (line) => {
  expect(await run({ a: passes }, ...line.split(' '))).toEqual(result(2, [], /^error: /));
});

it('says that it needs a clone', async () => {
  rmSync(join(checkout.folder, '.git/refs/heads'), { recursive: true });
  expect(await run({ a: passes })).toEqual(result(1, [], 'needs a clone'));
});

it('does not count a skipped unit as passed', async () => {
  const a = `console.log('The cluster is not tested: a new cluster needs root on Debian.')`;
  expect(await run({ a })).toEqual(result(1, ['a'], /Skipped.*\n +a .*needs root/));
});

it.each([
  ['skipped', 0, 'The containers are not tested: docker compose is missing.'],
  ['skipped', 0, '✓ drain  0.1 s: skipped, because no other node can run the pods\n2 passed, 0 failed'],
  ['skipped', 0, 'Skipped: a machine limited by cgroup\n2 passed, 0 failed, 1 skipped'],
  ['skipped', 1, 'Another run of this test is using the engine, or is still cleaning up.'],
  ['passed', 0, '✓ 12 of 12  kill redis'],
  ['passed', 0, renderTotals({ rounds: 66, failedRounds: 0 })],
  ['failed', 1, renderTotals({ rounds: 66, failedRounds: 1 })],
  ['passed', 0, '6000 schedules in 20.0 s: 300 a second; 0 violations'],
  ['failed', 0, '0 schedules in 0.0 s: 0 a second; 0 violations'],
  ['failed', 0, '✓ 1 of 12  kill nginx'],
  ['failed', 0, '0 passed, 0 failed, 31 skipped'],
  ['failed', 'SIGKILL', '2 passed, 0 failed'],
])('judges a unit as %s after exit %s with %j', (outcome, exit, output) => {
  expect(judgeOutput(exit, output)).toMatchObject({ outcome });
});

it('accepts a skipped test where the unit allows it, but no run without a passed test', () => {
  expect(judgeOutput(0, 'Skipped: a test\n2 passed, 0 failed, 1 skipped', true).outcome).toBe('passed');
  expect(judgeOutput(0, 'Skipped: a test\n0 passed, 0 failed, 1 skipped', true).outcome).toBe('failed');
});
