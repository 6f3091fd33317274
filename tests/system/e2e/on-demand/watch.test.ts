// `tristate run watch -- COMMAND` on a local shop. The last tests destroy the shop.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { newTempFolder } from '../../../support/run/temp-folder.js';
import { cliPath, isRunning, useShop } from '../shop.js';
import { waitUntil } from '../wait-until.js';

const shop = useShop(2);
const tristateLine = (...args) => [process.execPath, cliPath, ...args].map(shellWord).join(' ');

function start(script, options = ['--state', shop().stateFolder]) {
  return spawn(process.execPath, [cliPath, 'run', 'watch', '--json', ...options, '--', 'sh', '-c', script], {
    env: { ...process.env, PGHOST: 'of-the-user' },
  });
}

async function watch(script, options) {
  const child = start(script, options);
  child.stdin.end('from the input\n');
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  const report = JSON.parse(stdout);
  return { exitCode: child.exitCode, stderr, report, trial: report.variants[0].trials[0] };
}

it('marks the command, passes the input to it, and keeps its output out of the JSON', async () => {
  const token = path.join(shop().stateFolder, 'admin-token');
  const { exitCode, stderr, report, trial } = await watch('cat; sleep 1', [
    '--url',
    shop().url,
    '--admin-token-file',
    token,
  ]);
  expect(stderr).toContain('from the input');
  const { fromMs, toMs } = trial.command;
  expect(trial.course.marks).toMatchObject([
    { verb: 'command', label: "sh -c 'cat; sleep 1'", fromMs, toMs },
  ]);
  expect(toMs - fromMs).toBeGreaterThanOrEqual(1_000);
  expect(trial.course.durationMs).toBeGreaterThan(toMs);
  expect(Math.abs(trial.figures.requests - trial.course.durationMs / 50)).toBeLessThanOrEqual(1);
  expect(trial.command.checks.map(({ verdict }) => verdict)).toEqual(['holds', 'holds', 'holds', 'holds']);
  expect(trial.command.versions).toMatchObject([{ service: 'monolith', failures: 0, damagedOrders: 0 }]);
  expect(report.answer).toMatch(/ No new version was seen/);
  expect(exitCode).toBe(0);
});

it("gives the command the user's environment, and replaces the former report before it runs", async () => {
  const html = path.join(newTempFolder('watch-'), 'report.html');
  writeFileSync(html, 'the former report');
  const script = `echo $PGHOST; grep -o 'has no verdict' ${shellWord(html)}; true --password hunter2`;
  const { stderr, report } = await watch(script, ['--state', shop().stateFolder, '--html', html]);
  expect(stderr).toContain('of-the-user\nhas no verdict\n');
  expect(readFileSync(html, 'utf8')).toContain('<h2>Versions</h2>');
  expect(readFileSync(html, 'utf8') + JSON.stringify(report)).not.toContain('hunter2');
});

it.each([
  ['exit 3', 'The command failed with exit code 3.'],
  ['kill -9 $$', 'The command was killed by SIGKILL.'],
])('ends with 2 after `%s`', async (script, doubt) => {
  const { exitCode, report, trial } = await watch(script);
  expect(trial.doubts).toContainEqual({ code: 'command', text: doubt });
  expect(report.answer).toMatch(/^Undecided: the command/);
  expect(exitCode).toBe(2);
});

it('ends the command and its children at Ctrl-C, even if they ignore SIGTERM', async () => {
  const child = start('trap "" TERM; sleep 600 & echo pids $$ $!; wait');
  const ended = once(child, 'exit');
  const pids = await new Promise((resolve) =>
    createInterface({ input: child.stderr }).on('line', (line) => {
      if (line.startsWith('pids')) resolve(line.split(' ').slice(1).map(Number));
    }),
  );
  child.kill('SIGINT');
  expect(await ended).toEqual([130, null]);
  await waitUntil('the end of both processes', 60_000, () => (pids.some(isRunning) ? undefined : true));
});

it('finds the orders again after the shop was stopped and started', async () => {
  const { exitCode, trial } = await watch(
    `${tristateLine('down', '--state', shop().stateFolder)} && ${tristateLine(...shop().upArguments)}`,
    ['--state', shop().stateFolder, '--max-outage', '2m'],
  );
  expect(trial.figures['failed-requests']).toBeGreaterThan(0);
  expect(trial.figures['lost-orders']).toBe(0);
  expect(exitCode).toBe(0);
});

it.each([
  ['--max-outage', '2'],
  ['--max-outage', '0s'],
  ['--max-failed', '0.5'],
  ['--max-failed', '101%'],
])('refuses %s %s before it runs the command', async (option, value) => {
  const child = start('echo ran', [option, value]);
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  expect(stdout + stderr).toMatch(new RegExp(`${option}.*Enter a`));
  expect(child.exitCode).toBe(2);
});

it('does not pass if more requests fail than --max-failed allows', async () => {
  const { exitCode, report } = await watch(
    `${tristateLine('down', '--state', shop().stateFolder)} && ${tristateLine(...shop().upArguments)}`,
    ['--state', shop().stateFolder, '--max-failed', '0%'],
  );
  // On a starved machine, the machine itself may cause the failures.
  const isStarved = report.variants[0].trials[0].doubts.length > 0;
  const { verdict } = report.expectations.find((one) => one.text.startsWith('failure-rate'));
  expect(isStarved ? ['fails', 'undecided'] : ['fails']).toContain(verdict);
  expect(exitCode).toBe(verdict === 'fails' ? 1 : 2);
});

it('ends with 1 for an emptied shop, although its invariants hold and the command fails', async () => {
  const remove = tristateLine('down', '--delete-data', '--state', shop().stateFolder);
  const { exitCode, trial } = await watch(`${remove} && ${tristateLine(...shop().upArguments)} && exit 3`);
  expect(trial.invariants.ok).toBe(true);
  expect(trial.figures['lost-orders']).toBeGreaterThan(0);
  expect(trial.figures['lost-orders']).toBe(trial.figures['confirmed-orders']);
  expect(exitCode).toBe(1);
});

it('does not pass a shop that stays down', async () => {
  const { exitCode, report } = await watch(tristateLine('down', '--state', shop().stateFolder));
  expect(report.answer).toContain('did not come back');
  expect(exitCode).toBe(2);
});
