/** `npm run dev` in a copy of the repository. The tests continue from each other, in one shop of stage 2. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, chmodSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { environmentOf, isAlive } from '#launcher/system/process-table.js';
import { findLiveRun } from '#launcher/state/run-record.js';
import { findStateFolder } from '#launcher/state/state-folder.js';
import { copyRepository } from '../../../support/run/copy-repository.js';
import { itIf } from '../../../support/run/it-if.js';
import { newTempFolder } from '../../../support/run/temp-folder.js';
import { findFreePort } from '../shop.js';
import { waitUntil } from '../wait-until.js';
import { attach } from './attach-debugger.js';

const DEADLINE_MS = 300_000;
const controller = 'services/account/api/accounts.controller.ts';
const original = readFileSync(controller, 'utf8');
const [copy, stateFolder] = [newTempFolder(), newTempFolder()];
const valuesFile = join(newTempFolder(), 'values.yaml');
const children = [];
let npm;
let output = '';

const until = (what, ask) =>
  waitUntil(
    what,
    DEADLINE_MS,
    async () => (await ask()) || undefined,
    () => output,
  );
const untilPrinted = (text) => until(text, () => output.includes(text));
const readRun = () => findStateFolder(stateFolder) && findLiveRun(findStateFolder(stateFolder));
const instances = () => readRun()?.processes.filter(({ kind }) => kind === 'service') ?? [];
const readLog = ({ name }) => readFileSync(join(stateFolder, 'logs', `${name}.log`), 'utf8');
const setReplicas = (count) => writeFileSync(valuesFile, `services: { monolith: { replicas: ${count} } }`);

/** Saves a route that answers with an expression, by a rename. */
function save(expression) {
  const route = `@Get('accounts/saved') saved() { return ${expression}; }\n$&`;
  writeFileSync(join(copy, `${controller}~`), original.replace("@Post('accounts')", route));
  renameSync(join(copy, `${controller}~`), join(copy, controller));
}

async function expectServed(text, count = 2) {
  const ask = ({ port }) =>
    fetch(`http://127.0.0.1:${port}/api/accounts/saved`).then((response) => response.text(), String);
  const answers = await until(text, async () => {
    const all = await Promise.all(instances().map(ask));
    return readRun()?.phase === 'ready' && all.length === count && all.every((one) => one === text) && all;
  });
  expect(answers).toEqual(Array(count).fill(text));
}

beforeAll(async () => {
  copyRepository(copy);
  for (const folder of [copy, stateFolder]) chmodSync(folder, 0o755);
  setReplicas(2);
  const options = ['--stage=2', '--state', stateFolder, '--values', valuesFile, '--no-console'];
  npm = spawn('npm', ['run', 'dev', '--', ...options, `--port=${await findFreePort()}`], {
    cwd: copy,
    env: { ...process.env, NODE_OPTIONS: '--inspect=127.0.0.1:0', VSCODE_INSPECTOR_OPTIONS: 'of the editor' },
  });
  children.push(npm);
  for (const stream of [npm.stdout, npm.stderr]) stream.on('data', (text) => (output += text));
  await untilPrinted('shop is running');
}, DEADLINE_MS);

afterAll(async () => {
  for (const child of children) if (child.kill()) await once(child, 'exit');
});

it(
  'delivers a save, and a save during its reload, without a warning',
  async () => {
    output = '';
    save("'first'");
    await untilPrinted('✓ compile');
    save("'second'");
    await expectServed('second');
    expect(output).not.toMatch(/ended \((code 0|SIGINT)\)/);
  },
  DEADLINE_MS,
);

itIf(process.platform === 'linux')("passes the variables of VS Code's auto attach to each instance", () => {
  for (const { pid } of instances())
    expect(environmentOf(pid)).toContain('VSCODE_INSPECTOR_OPTIONS=of the editor');
});

it(
  'reports a compile error, keeps serving, and delivers the fix beside the lock file of Emacs',
  async () => {
    save('(');
    await untilPrinted('Waiting for the next change');
    expect(output).toContain(`${controller}:`);
    await expectServed('second');
    symlinkSync('nowhere', join(copy, 'services/account/.#main.ts'));
    save("'fixed'");
    await expectServed('fixed');
  },
  DEADLINE_MS,
);

it(
  'replaces an instance that a debugger has stopped, and an instance to which it is only attached',
  async () => {
    const ports = instances().map(
      (one) => [...readLog(one).matchAll(/ws:\/\/127\.0\.0\.1:(\d+)/g)].at(-1)[1],
    );
    const [stopped, attached] = await Promise.all(ports.map(attach));
    for (const { call } of [stopped, attached]) await call('Debugger.enable');
    await stopped.call('Debugger.pause');
    await until('the pause', stopped.frame);
    save("'debugged'");
    await expectServed('debugged');
  },
  DEADLINE_MS,
);

it(
  'applies a new migration but not its backup, and warns of an edited migration',
  async () => {
    const migration = join(copy, 'services/account/adapters/migrations/9999_added.sql');
    writeFileSync(`${migration}~`, 'no SQL');
    writeFileSync(migration, 'CREATE TABLE added (id int);');
    await until('the migration', () => instances().some((one) => readLog(one).includes('["9999_added"]')));
    await expectServed('debugged');
    appendFileSync(migration, 'CREATE TABLE too_late (id int);');
    await untilPrinted('9999_added.sql has changed, but');
  },
  DEADLINE_MS,
);

it(
  'delivers a JSON file that a service reads at its start',
  async () => {
    const file = join(copy, 'services/account/greeting.json');
    writeFileSync(file, '"hello"');
    save('greeting');
    appendFileSync(
      join(copy, controller),
      `import { readFileSync } from 'node:fs'; const greeting = JSON.parse(readFileSync(${JSON.stringify(file)}));`,
    );
    await expectServed('hello');
    writeFileSync(file, '"good day"');
    await expectServed('good day');
  },
  DEADLINE_MS,
);

it(
  'keeps the shop after a mistake in the values, and restarts it with valid values',
  async () => {
    const { launcher } = readRun();
    output = '';
    setReplicas('many');
    await untilPrinted('services.monolith.replicas');
    expect(isAlive(launcher)).toBe(true);
    save("'alone'");
    setReplicas(1);
    await expectServed('alone', 1);
  },
  DEADLINE_MS,
);

it(
  'delivers a change of a .proto file, and of package.json',
  async () => {
    const count = instances().length;
    const proto = join(copy, 'proto/tristate/consensus/v1/consensus.proto');
    appendFileSync(proto, 'message Saved {}\n');
    save("`${'Saved' in consensus} ${version}`");
    appendFileSync(
      join(copy, controller),
      `import * as consensus from '#generated/tristate/consensus/v1/consensus.js';
     import { readVersion } from '#bootstrap/shared/folders.mjs'; const version = readVersion();`,
    );
    const manifest = JSON.parse(readFileSync('package.json', 'utf8'));
    await expectServed(`true ${manifest.version}`, count);
    writeFileSync(join(copy, 'package.json'), JSON.stringify({ ...manifest, version: '9.9.9' }));
    await expectServed('true 9.9.9', count);
  },
  2 * DEADLINE_MS,
);

it(
  'stops the shop after kill -9 of npm',
  async () => {
    const { launcher, processes } = readRun();
    npm.kill('SIGKILL');
    await until('the end of the launcher', () => !isAlive(launcher));
    expect(processes.filter(isAlive)).toEqual([]);
  },
  DEADLINE_MS,
);
