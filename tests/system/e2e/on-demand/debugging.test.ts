import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, expect, it } from '@jest/globals';
import { readRunRecord } from '#launcher/state/run-record.js';
import { openStateFolder } from '#launcher/state/state-folder.js';
import { findFreePort, START_DEADLINE_MS, TestShop, tristate } from '../shop.js';
import { waitUntil } from '../wait-until.js';
import { attach } from './attach-debugger.js';

const module = 'services/order/domain/place-order';
const children = [];

afterAll(async () => {
  for (const child of children.toReversed()) if (child.kill()) await once(child, 'exit');
});

function devArguments(shop, inspected) {
  return ['--inspect', inspected, ...shop.upArguments.slice(1).filter((word) => word !== '--detach')];
}

/** Starts `npm run dev`, and waits until its shop is running. */
async function startDev(args) {
  const dev = spawn(process.execPath, ['bootstrap/dev.mjs', ...args]);
  children.push(dev);
  let output = '';
  for (const stream of [dev.stdout, dev.stderr]) stream.on('data', (text) => (output += text));
  await waitUntil(
    'the start',
    START_DEADLINE_MS,
    () => dev.exitCode ?? output.match(/shop is running/)?.[0],
    () => output,
  );
  expect(output).toContain('shop is running');
  return { dev, output };
}

/** Finds a statement's line in the source and, through the source map, in the build. Both count from 0. */
function locate(statement) {
  const sourceLine = readFileSync(`${module}.ts`, 'utf8')
    .split('\n')
    .findIndex((line) => line.includes(statement));
  const map = new SourceMap(JSON.parse(readFileSync(`dist/${module}.js.map`, 'utf8')));
  const lines = readFileSync(`dist/${module}.js`, 'utf8').split('\n');
  return {
    sourceLine,
    lineNumber: lines.findIndex(
      (line, index) => map.findEntry(index, line.length).originalLine === sourceLine,
    ),
  };
}

it.each([
  ['--inspect', 'Name one service'],
  ['--inspect order --stage 1', 'Inspect one of: monolith'],
  ['--inspect=order:70000', 'cannot use port 70000'],
])('npm run dev refuses %s', async (words, message) => {
  expect(await tristate(words.split(' '), 'bootstrap/dev.mjs')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining(message),
  });
});

it.each(['--help', '--inspect order -h'])(
  'npm run dev %s explains --inspect, and builds nothing',
  async (words) => {
    expect(await tristate(words.split(' '), 'bootstrap/dev.mjs')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/^Usage: .*--inspect SERVICE\[:PORT\].*--stage/s),
    });
  },
);

it('names the running shop that holds the inspector port, and takes the port over after kill -9', async () => {
  const [shop, port] = [await TestShop.create(1), await findFreePort()];
  const args = devArguments(shop, `monolith:${port}`);
  const { dev } = await startDev(args);
  expect(await tristate(args, 'bootstrap/dev.mjs')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('tristate down'),
  });

  const devEnded = once(dev, 'exit');
  process.kill(readRunRecord(openStateFolder(shop.stateFolder)).launcher.pid, 'SIGKILL');
  await devEnded;
  const restarted = await startDev(args);
  expect(restarted.output).toContain('An earlier run was interrupted');
  expect(restarted.output).toContain(`Attach a debugger to each instance of monolith: 127.0.0.1:${port}`);
  expect((await fetch(`http://127.0.0.1:${port}/json/version`)).status).toBe(200);
  restarted.dev.kill();
  await once(restarted.dev, 'exit');
}, 300_000);

it('lets a debugger stop in place-order.ts for a minute', async () => {
  const [shop, port] = [await TestShop.create(10), await findFreePort()];
  await startDev(devArguments(shop, `order:${port}`));
  const { sourceLine, lineNumber } = locate('await this.execution.place(');
  const debuggers = await Promise.all([attach(port), attach(port + 1)]);
  for (const { call } of debuggers) {
    await call('Debugger.enable');
    await call('Debugger.setBreakpointByUrl', { urlRegex: `${module}.js$`, lineNumber });
  }
  const order = () => tristate(['order', '--state', shop.stateFolder]);
  const stoppedOrder = order();
  const stopped = await waitUntil('the breakpoint', 60_000, () => debuggers.find(({ frame }) => frame()));
  await delay(60_000);
  const { callFrameId } = stopped.frame();
  const evaluate = async (expression) =>
    (await stopped.call('Debugger.evaluateOnCallFrame', { callFrameId, expression })).result.value;
  expect(await evaluate('pricedOrder.status')).toBe('PENDING');
  expect(await evaluate('new Error().stack')).toContain(`${module}.ts:${sourceLine + 1}:`);
  expect(await evaluate('process.getBuiltinModule("inspector").url()')).toMatch(/^ws:\/\/127\.0\.0\.1:/);
  const pid = await evaluate('process.pid');
  for (const { call } of debuggers) await call('Debugger.disable');
  await stoppedOrder;
  await waitUntil('the same process to be ready', 60_000, async () =>
    (await shop.status()).processes.find((one) => one.pid === pid && one.state === 'ready'),
  );
  expect(await order()).toMatchObject({ exitCode: 0 });

  // After a saved file, `npm run dev` sends this signal, while the debugger is still connected.
  const { name } = (await shop.status()).processes.find((one) => one.pid === pid);
  process.kill(pid, 'SIGINT');
  await waitUntil(`the restart of ${name}`, 60_000, async () =>
    (await shop.status()).processes.find(
      (one) => one.name === name && one.pid !== pid && one.state === 'ready',
    ),
  );
}, 600_000);
